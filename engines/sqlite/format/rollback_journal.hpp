// Reads the header of a rollback journal: https://sqlite.org/fileformat.html#the_rollback_journal
#pragma once

#include <string_view>

#include "engines/sqlite/format/database_header.hpp"
#include "engines/sqlite/format/side_files.hpp"

namespace quorate::format {

inline constexpr std::string_view kRollbackMagic = "\xd9\xd5\x05\xf9\x20\xa1\x63\xd7";
inline constexpr std::size_t kRollbackHeaderBytes = 28;

// Whether a recovery would roll it back.
inline bool is_live_journal(std::string_view header) {
  return header.starts_with(kRollbackMagic);
}

// Begins each segment of a journal.
struct JournalHeader {
  // The highest number stands for as many records as there are.
  std::uint32_t records = 0;
  // Random, so it also tells one transaction from the next.
  std::uint32_t nonce = 0;
  // Of the database before the transaction.
  PageNumber pages = 0;
  std::uint32_t sector_bytes = 0;
  std::uint32_t page_bytes = 0;

  // A record is a page's number, its bytes, and a checksum.
  std::uint64_t record_bytes() const { return page_bytes + 8UL; }
};

// Checks neither the magic nor the sizes. Precondition: there are kRollbackHeaderBytes.
inline JournalHeader fields_of_journal(std::string_view header) {
  return {.records = field_at(header, 8),
          .nonce = field_at(header, 12),
          .pages = field_at(header, 16),
          .sector_bytes = field_at(header, 20),
          .page_bytes = field_at(header, 24)};
}

// Whether it is live, or lacks only the magic, which SQLite adds once the pages are flushed.
inline bool is_begun_journal(std::string_view header) {
  constexpr std::size_t kNonceField = 12;
  if (header.size() < kRollbackHeaderBytes) return false;
  const JournalHeader fields = fields_of_journal(header);
  return (is_live_journal(header) || header.find_first_not_of('\0') >= kNonceField) &&
         is_page_size(fields.sector_bytes) && is_page_size(fields.page_bytes);
}

// Whether this change of the header is known to be no commit.
inline bool continues_journal(std::string_view before, std::string_view after) {
  return is_begun_journal(after) && (is_live_journal(after) || !is_live_journal(before));
}

}  // namespace quorate::format
