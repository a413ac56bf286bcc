// Finds the pages that a rollback would put back:
// https://sqlite.org/fileformat.html#the_rollback_journal
#pragma once

#include <bit>
#include <cstdint>
#include <map>
#include <optional>

#include "engines/sqlite/diff/files/volume_image.hpp"

namespace quorate::diff {

// Where a journal or a WAL has each page.
using PageOffsets = std::map<PageNumber, std::uint64_t>;

inline bool is_page_size(std::uint32_t bytes) {
  return std::has_single_bit(bytes) && bytes >= 512 && bytes <= 65'536;
}

// Begins each segment of a journal.
struct JournalHeader {
  std::uint32_t records = 0;
  // Random, so it also tells one transaction from the next.
  std::uint32_t nonce = 0;
  // Of the database before the transaction.
  PageNumber pages = 0;
  std::uint32_t sector_bytes = 0;
  std::uint32_t page_bytes = 0;
};

// Returns nullopt if there is no valid one. Without the first, nothing would be rolled back.
std::optional<JournalHeader> read_journal_header(VolumeImage& image, const InodeRow& journal,
                                                 std::uint64_t offset = 0);

PageOffsets index_journal(VolumeImage& image, const InodeRow& journal);

}  // namespace quorate::diff
