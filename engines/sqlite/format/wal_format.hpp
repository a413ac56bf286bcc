// Reads the headers of a WAL, its frames and its index: https://sqlite.org/walformat.html
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "engines/sqlite/format/wal_layout.hpp"

namespace quorate::format {

// Of both copies.
inline constexpr std::size_t kWalIndexHeaderBytes = 96;

// Returns nullopt unless the bytes begin with a WAL's header that SQLite would accept.
std::optional<WalLayout> layout_of_wal(std::string_view bytes);

bool is_wal_header(std::string_view bytes, const WalLayout& layout);

// Whether the salts and the checksum in a frame's header are all zero.
bool has_blank_checksum(std::string_view frame);

// Whether the frame's checksum follows from its bytes, and from the frame header before it.
bool continues_checksum(std::string_view wal_header, std::string_view before,
                        std::string_view frame);

// Whether the frame's header has the salts of this WAL's.
bool has_salts_of(std::string_view wal_header, std::string_view frame);

// Returns the frame's header with the salts and the checksum that make it valid.
std::string valid_frame_header(std::string_view wal_header, std::string_view before,
                               std::string_view frame);

// Returns the field mxFrame, or nullopt if the header is missing, damaged or of an unknown version.
std::optional<std::uint32_t> published_frames(std::string_view index_header);

// The same from the first copy alone. A writer changes that last, so it is valid at any time.
std::optional<std::uint32_t> frames_in_first_copy(std::string_view index_header);

// Whether the first copy has the salts of this WAL's header. Precondition: both are complete.
bool index_has_salts_of(std::string_view wal_header, std::string_view index_header);

}  // namespace quorate::format
