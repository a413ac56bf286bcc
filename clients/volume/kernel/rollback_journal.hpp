// Reads the header of a rollback journal: https://sqlite.org/fileformat.html#the_rollback_journal
#pragma once

#include <bit>
#include <string_view>

#include "engines/sqlite/pages/page_layout.hpp"

namespace quorate::volume {

inline constexpr std::string_view kRollbackSuffix = "-journal";
inline constexpr std::string_view kRollbackMagic = "\xd9\xd5\x05\xf9\x20\xa1\x63\xd7";
inline constexpr std::size_t kRollbackHeaderBytes = 28;

// Whether a recovery would roll it back.
inline bool is_live_journal(std::string_view header) {
  return header.starts_with(kRollbackMagic);
}

// Whether it is live, or lacks only the magic, which SQLite adds once the pages are flushed.
inline bool is_begun_journal(std::string_view header) {
  constexpr std::size_t kNonceField = 12;
  constexpr std::size_t kSectorSizeField = 20;
  constexpr std::size_t kPageSizeField = 24;
  const auto has_size = [header](std::size_t field) {
    constexpr std::uint32_t kMinBytes = 512;
    constexpr std::uint32_t kMaxBytes = 65'536;
    const std::uint32_t bytes = field_at(header, field);
    return std::has_single_bit(bytes) && bytes >= kMinBytes && bytes <= kMaxBytes;
  };
  return header.size() >= kRollbackHeaderBytes &&
         (is_live_journal(header) || header.find_first_not_of('\0') >= kNonceField) &&
         has_size(kSectorSizeField) && has_size(kPageSizeField);
}

// Whether this change of the header is known to be no commit.
inline bool continues_journal(std::string_view before, std::string_view after) {
  return is_begun_journal(after) && (is_live_journal(after) || !is_live_journal(before));
}

}  // namespace quorate::volume
