#include "protocol/volumes/volume_rows.hpp"

#include <array>

#include "base/util/digest.hpp"

namespace quorate::volume {

std::uint64_t block_checksum(std::string_view bytes) {
  static constexpr std::array<char, 128> kZeroRun{};
  while (bytes.ends_with({kZeroRun.data(), kZeroRun.size()})) bytes.remove_suffix(kZeroRun.size());
  const std::size_t last = bytes.find_last_not_of('\0');
  return last == std::string_view::npos ? 0 : digest_of(bytes.substr(0, last + 1)).low | 1U;
}

std::size_t change_bytes(const Change& change) {
  // The fixed fields of each, rounded up.
  constexpr std::size_t kRowBytes = 32;
  constexpr std::size_t kInodeBytes = 72;
  constexpr std::size_t kAttributeBytes = 8;
  if (const auto* block = std::get_if<BlockRow>(&change)) return kRowBytes + block->bytes.size();
  if (const auto* edit = std::get_if<EditRow>(&change)) return kRowBytes + edit->script.size();
  if (const auto* name = std::get_if<NameRow>(&change)) return kRowBytes + name->name.size();
  const auto* const inode = std::get_if<InodeRow>(&change);
  if (inode == nullptr) return kRowBytes;
  std::size_t bytes = kInodeBytes + inode->target.size();
  for (const auto& [name, value] : inode->attributes)
    bytes += kAttributeBytes + name.size() + value.size();
  return bytes;
}

}  // namespace quorate::volume
