#include "server/remote/mount/wal_frames.hpp"

#include <algorithm>
#include <string>
#include <tuple>

namespace quorate::mount {

std::uint64_t common_checksum(PageNumber page, std::string_view bytes) {
  if (page != 1) return checksum_of(page, bytes);
  std::string first(bytes);
  make_common({}, 1, first);
  return checksum_of(1, first);
}

bool is_wal_header(std::string_view bytes, const WalLayout& layout) {
  // Its lowest bit is the byte order of the checksums.
  constexpr std::uint32_t kWalMagic = 0x377f0682;
  return bytes.size() >= kWalHeaderBytes && (field_at(bytes, 0) & ~1U) == kWalMagic &&
         field_at(bytes, 8) == layout.page_bytes;
}

Result<std::optional<WalTransaction>> read_transaction(const CacheFile& wal,
                                                       const WalLayout& layout, std::uint64_t first,
                                                       std::uint64_t last) {
  std::string frame;
  if (auto read = wal.read(layout.offset_of(last), kFrameMeaningBytes, frame); !read)
    return fail(read);
  if (frame.size() == kFrameMeaningBytes && field_at(frame, 4) == 0) return std::nullopt;
  WalTransaction found;
  for (std::uint64_t number = first; number <= last; ++number) {
    if (auto read = wal.read(layout.offset_of(number), layout.frame_bytes(), frame); !read)
      return fail(read);
    const PageNumber page = frame.size() == layout.frame_bytes() ? field_at(frame, 0) : 0;
    if (page == 0) return fail(ErrorCode::corrupt, "The WAL lacks a frame of the transaction.");
    const std::string_view bytes = std::string_view(frame).substr(kFrameHeaderBytes);
    if (page == 1) found.page_count = field_at(bytes, kPageCountField);
    found.frames.push_back({.page = page,
                            .frame = static_cast<std::uint32_t>(number),
                            .checksum = common_checksum(page, bytes)});
  }
  return found;
}

std::vector<WalPage> last_frames_of(std::vector<WalPage> frames, PageNumber page_count) {
  std::erase_if(frames, [page_count](const WalPage& each) { return each.page > page_count; });
  std::ranges::sort(frames, [](const WalPage& left, const WalPage& right) {
    return std::tie(left.page, right.frame) < std::tie(right.page, left.frame);
  });
  frames.erase(std::ranges::unique(frames, {}, &WalPage::page).begin(), frames.end());
  return frames;
}

}  // namespace quorate::mount
