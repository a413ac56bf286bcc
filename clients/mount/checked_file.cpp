#include "clients/mount/checked_file.hpp"

#include <algorithm>
#include <utility>

#include "clients/mount/wal_frames.hpp"
#include "protocol/pages/mount_rules.hpp"

namespace quorate::mount {

Result<CheckedFile> CheckedFile::open(const std::filesystem::path& path, std::uint32_t page_bytes) {
  Result<CacheFile> file = CacheFile::open(path, Disk::Access::write);
  if (!file) return fail(file);
  const auto pages = static_cast<PageNumber>(file->size() / page_bytes);
  if (auto cut = file->resize(std::uint64_t{pages} * page_bytes); !cut) return fail(cut);
  CheckedFile checked(std::move(*file), page_bytes);
  std::string bytes;
  for (PageNumber page = 1; page <= pages; ++page) {
    if (auto read = checked.file_.read(std::uint64_t{page - 1} * page_bytes, page_bytes, bytes);
        !read)
      return fail(read);
    // The checksum ignores some fields, and SQLite does not. So this page is always fetched.
    checked.checksums_.set(page, page == 1 ? 0 : pages::checksum_of(page, bytes));
  }
  return checked;
}

std::uint64_t CheckedFile::empty_checksum(PageNumber page) const {
  return pages::checksum_of(page, std::string(page_bytes_, '\0'));
}

Result<std::string> CheckedFile::read(std::uint64_t at, std::size_t size) const {
  const std::uint64_t first = at / page_bytes_;
  const std::uint64_t end =
      std::min<std::uint64_t>((at + size + page_bytes_ - 1) / page_bytes_, checksums_.pages());
  std::string bytes;
  if (first >= end) return bytes;
  const std::size_t whole = (end - first) * page_bytes_;
  if (auto read = file_.read(first * page_bytes_, whole, bytes); !read) return fail(read);
  bytes.resize(whole);
  for (std::uint64_t before = first; before < end; ++before) {
    const auto page = static_cast<PageNumber>(before + 1);
    const auto one = std::string_view(bytes).substr((before - first) * page_bytes_, page_bytes_);
    if (common_checksum(page, one) == checksums_.of(page) || !obeys(MountRule::check_cached_pages))
      continue;
    return fail(ErrorCode::corrupt, "Page " + std::to_string(page) + " of " +
                                        file_.path().string() + " does not match its checksum.");
  }
  bytes.erase(0, at - first * page_bytes_);
  bytes.resize(std::min(size, bytes.size()));
  return bytes;
}

Result<void> CheckedFile::write(PageNumber page, std::string_view bytes) {
  if (page > checksums_.pages()) {
    if (auto grown = resize(page); !grown) return grown;
  }
  Result<void> written = file_.write(std::uint64_t{page - 1} * page_bytes_, bytes);
  // A failure for lack of space has hit a hole, which stays one.
  if (written) checksums_.set(page, common_checksum(page, bytes));
  return written;
}

Result<void> CheckedFile::resize(PageNumber pages) {
  if (auto resized = file_.resize(std::uint64_t{pages} * page_bytes_); !resized) return resized;
  checksums_.truncate(pages);
  for (PageNumber page = checksums_.pages() + 1; page <= pages; ++page)
    checksums_.set(page, empty_checksum(page));
  return {};
}

}  // namespace quorate::mount
