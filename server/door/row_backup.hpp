// Restores the backups of release 0.2, whose snapshots and entries have rows. Blocks.
#pragma once

#include <filesystem>
#include <functional>

#include "base/util/digest.hpp"
#include "base/util/error.hpp"
#include "core/consensus/types.hpp"

namespace quorate::door {

// Returns false for an entry that follows the switch to pages, and is left to the engine.
using TakeRows = std::function<Result<bool>(const Entry&)>;

// Does nothing unless the file is a snapshot of rows. Otherwise, calls `replay`, which passes each
// later entry of `main` to its argument, and replaces the file with a snapshot of pages. Returns
// whether it has. Errors: corrupt (also if the snapshot lacks this digest), io_error, disk_full,
// and those of `replay`.
Result<bool> convert_row_snapshot(const std::filesystem::path& file, const Digest& digest,
                                  const std::function<Result<void>(const TakeRows&)>& replay);

}  // namespace quorate::door
