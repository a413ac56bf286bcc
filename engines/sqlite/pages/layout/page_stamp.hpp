// The last 16 bytes of each page of a state database, which SQLite leaves alone: 8 with the
// checksum of the rest and of the page's number, and 8 that are never read.
//
// A page is stamped on its way into the write-ahead log, after SQLite has computed the frame's own
// checksum. The second half is chosen so that this one still holds. Thus any program can recover
// that log and copy it into the file, and the stamps stay.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::pages {

inline constexpr int kStampBytes = 16;

// Returns the checksum.
std::uint64_t stamp_page(PageNumber page, std::span<char> bytes);

// Returns the checksum, or nullopt if the page does not match its stamp.
std::optional<std::uint64_t> check_stamp(PageNumber page, std::span<const char> bytes);

// Whether the page ends with zeros, or with the stamp of some page. The two halves of a stamp check
// each other.
bool has_any_stamp(std::span<const char> bytes);

// Flips the bit with which the page matches its stamp, if there is one. Takes milliseconds.
void mend_flipped_bit(PageNumber page, std::span<char> bytes);

}  // namespace quorate::pages
