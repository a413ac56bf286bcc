// After a large ROLLBACK TO, older versions of SQLite publish commits with blank checksums
// (docs/internals/decisions/0028-mounts-commit-pages.md). A recovery would drop those and all later
// commits. So their end is recorded with the file, and the next owner computes the checksums.
#pragma once

#include "clients/volume/tree/volume_tree.hpp"
#include "core/util/error.hpp"

namespace quorate::volume {

// Changes only salts and checksums, from a blank frame up to the recorded end. It may be
// interrupted at any point. Precondition: the tree has a Shipper, and is not mounted yet.
// Error: io_error, after which no command may run.
Result<void> mend_wals(VolumeTree& tree);

}  // namespace quorate::volume
