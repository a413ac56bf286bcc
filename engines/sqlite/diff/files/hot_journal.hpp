// Finds the pages that a rollback would put back:
// https://sqlite.org/fileformat.html#the_rollback_journal
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "engines/sqlite/diff/files/volume_image.hpp"
#include "engines/sqlite/format/rollback_journal.hpp"

namespace quorate::diff {

// Where a journal or a WAL has each page.
using PageOffsets = std::map<PageNumber, std::uint64_t>;

// Returns nullopt if there is no valid one. Without the first, nothing would be rolled back.
std::optional<format::JournalHeader> read_journal_header(VolumeImage& image,
                                                         const InodeRow& journal,
                                                         std::uint64_t offset = 0);

PageOffsets index_journal(VolumeImage& image, const InodeRow& journal);

}  // namespace quorate::diff
