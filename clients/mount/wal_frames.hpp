// The pages that the frames of a WAL contain.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"
#include "engines/sqlite/format/wal_format.hpp"
#include "engines/sqlite/format/wal_layout.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::mount {

struct WalPage {
  PageNumber page = 0;
  std::uint32_t frame = 0;
  // Of the page as all nodes have it.
  std::uint64_t checksum = 0;
};

std::unexpected<Error> wal_is_lost(const std::string& why);

// Returns the checksum of a page as all nodes have it.
std::uint64_t common_checksum(PageNumber page, std::string_view bytes);

// Returns the last frame of each page up to `page_count`, in ascending order of pages.
std::vector<WalPage> last_frames_of(std::vector<WalPage> frames, PageNumber page_count);

}  // namespace quorate::mount
