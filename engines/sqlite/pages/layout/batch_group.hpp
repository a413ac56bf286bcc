// Turns consecutive batches of a plain database into one that has the same effect, so that each
// page is read, checked and written once. Throws SQLite::Exception (SQLITE_CORRUPT) if they are
// malformed, or do not build on each other.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/storage/group_committer.hpp"
#include "engines/sqlite/pages/layout/own_row.hpp"

namespace quorate::pages {

struct BatchGroup {
  std::string changes = {};
  // Each outcome expires when it would have with a commit of its own.
  MetaChange change = {};
  CopyProgress after;
  // Of the pages after each batch.
  std::vector<std::uint64_t> digests = {};
};

// Returns the progress after an entry, but for its digest.
CopyProgress progress_after(const CopyProgress& before, Position position,
                            const MetaChange& change);

// Returns nullopt unless the changes are a whole batch that changes pages, and nothing else.
std::optional<GroupCommitter::BatchSize> size_of_groupable(std::string_view changes,
                                                           const PageLayout& layout,
                                                           std::uint32_t sqlite_version);

// Requires at least one batch, and that all are groupable.
BatchGroup group_of(const CopyProgress& before, std::span<const CommittedBatch> batches);

}  // namespace quorate::pages
