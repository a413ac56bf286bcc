#include "clients/mount/wal_frames.hpp"

#include <algorithm>
#include <string>
#include <tuple>

namespace quorate::mount {

std::unexpected<Error> wal_is_lost(const std::string& why) {
  return fail(ErrorCode::corrupt, "The WAL cannot be followed: " + why + ".");
}

std::uint64_t common_checksum(PageNumber page, std::string_view bytes) {
  if (page != 1) return pages::checksum_of(page, bytes);
  std::string first(bytes);
  pages::make_common({}, 1, first);
  return pages::checksum_of(1, first);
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
