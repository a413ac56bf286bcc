#include "engines/sqlite/diff/tree_page.hpp"
#include <algorithm>
#include <utility>

namespace quorate::diff {
namespace {

constexpr std::size_t kPageLinkBytes = 4;

}  // namespace

std::uint64_t take_varint(std::string_view& rest) {
  std::uint64_t value = 0;
  for (int count = 1; !rest.empty(); ++count) {
    const auto byte = static_cast<unsigned char>(rest.front());
    rest.remove_prefix(1);
    if (count == 9) return value << 8U | byte;
    value = value << 7U | (byte & 0x7FU);
    if (byte < 0x80) return value;
  }
  throw UnreadableDatabase("a row is cut short");
}

TreePage::TreePage(const DatabaseImage& image, PageNumber number)
    : number_(number), last_page_(image.pages()) {
  constexpr std::uint32_t kIndexType = 2;
  constexpr std::uint32_t kTableType = 5;
  constexpr std::uint32_t kLeafFlag = 8;
  image.read(number, bytes_);
  bytes_.resize(image.usable_bytes());
  const std::size_t header = number == 1 ? format::kHeaderBytes : 0;
  const std::uint32_t type = format::field_at(bytes_, header, 1);
  is_leaf_ = (type & kLeafFlag) != 0;
  has_rowids_ = (type & ~kLeafFlag) == kTableType;
  cells_ = format::field_at(bytes_, header + 3, 2);
  offsets_ = header + 8 + (is_leaf_ ? 0 : kPageLinkBytes);
  expect(has_rowids_ || (type & ~kLeafFlag) == kIndexType);
  expect(offsets_ + 2 * cells_ <= bytes_.size());
}

void TreePage::expect(bool is_valid) const {
  if (!is_valid) throw UnreadableDatabase("page " + std::to_string(number_) + " is malformed");
}

std::string_view TreePage::bytes_of_cell(std::size_t index) const {
  const std::size_t offset = format::field_at(bytes_, offsets_ + 2 * index, 2);
  expect(offset >= offsets_ + 2 * cells_ && offset + kPageLinkBytes <= bytes_.size());
  return std::string_view(bytes_).substr(offset);
}

PageNumber TreePage::child(std::size_t index) const {
  const PageNumber page = index == cells_ ? format::field_at(bytes_, offsets_ - kPageLinkBytes)
                                          : format::field_at(bytes_of_cell(index), 0);
  expect(page > 1 && page <= last_page_);
  return page;
}

// The formulas are those of https://sqlite.org/fileformat.html#b_tree_pages.
TreeCell TreePage::row(std::size_t index) const {
  std::string_view rest = bytes_of_cell(index).substr(is_leaf_ ? 0 : kPageLinkBytes);
  TreeCell cell{.size = take_varint(rest)};
  if (has_rowids_) cell.rowid = static_cast<std::int64_t>(take_varint(rest));
  const std::size_t usable = bytes_.size();
  const std::size_t max_local = has_rowids_ ? usable - 35 : (usable - 12) * 64 / 255 - 23;
  std::size_t local = cell.size;
  if (cell.size > max_local) {
    const std::size_t min_local = (usable - 12) * 32 / 255 - 23;
    local = min_local + (cell.size - min_local) % (usable - kPageLinkBytes);
    if (local > max_local) local = min_local;
    expect(local + kPageLinkBytes <= rest.size() && cell.size / usable <= last_page_);
    cell.overflow = format::field_at(rest, local);
    expect(cell.overflow != 0);
  }
  expect(local <= rest.size());
  cell.local = rest.substr(0, local);
  return cell;
}

std::string_view RecordBytes::take_some(std::uint64_t max_bytes) {
  if (max_bytes > left_) throw UnreadableDatabase("a row is cut short");
  if (ready_.empty()) {
    image_.read(next_, page_);
    current_ = std::exchange(next_, format::field_at(page_, 0));
    ready_ = std::string_view(page_).substr(kPageLinkBytes, image_.usable_bytes() - kPageLinkBytes);
  }
  const std::string_view bytes = ready_.substr(0, max_bytes);
  ready_.remove_prefix(bytes.size());
  left_ -= bytes.size();
  return bytes;
}

std::string RecordBytes::take(std::uint64_t size) {
  std::string bytes;
  bytes.reserve(std::min(size, left_));
  while (bytes.size() < size) bytes += take_some(size - bytes.size());
  return bytes;
}

}  // namespace quorate::diff
