// Reads the headers of a WAL, its frames and its index: https://sqlite.org/walformat.html
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/util/error.hpp"
#include "engines/sqlite/pages/page_layout.hpp"
#include "engines/sqlite/pages/wal_layout.hpp"

namespace quorate::mount {

// Of both copies.
inline constexpr std::size_t kWalIndexHeaderBytes = 96;

struct WalPage {
  PageNumber page = 0;
  std::uint32_t frame = 0;
  // Of the page as all nodes have it.
  std::uint64_t checksum = 0;
};

std::unexpected<Error> wal_is_lost(const std::string& why);

// Returns the checksum of a page as all nodes have it.
std::uint64_t common_checksum(PageNumber page, std::string_view bytes);

bool is_wal_header(std::string_view bytes, const WalLayout& layout);

// Whether the salts and the checksum in a frame's header are all zero.
bool has_blank_checksum(std::string_view frame);

// Whether the frame's checksum follows from its bytes, and from the frame header before it.
bool continues_checksum(std::string_view wal_header, std::string_view before,
                        std::string_view frame);

// Returns the field mxFrame, or nullopt if the header is missing, damaged or of an unknown version.
std::optional<std::uint32_t> published_frames(std::string_view index_header);

// Returns the last frame of each page up to `page_count`, in ascending order of pages.
std::vector<WalPage> last_frames_of(std::vector<WalPage> frames, PageNumber page_count);

}  // namespace quorate::mount
