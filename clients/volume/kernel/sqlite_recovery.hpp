// Prepares the files of a former owner for SQLite's own recovery.
#pragma once

#include "clients/volume/kernel/super_journals.hpp"
#include "clients/volume/kernel/wal_mending.hpp"

namespace quorate::volume {

// Precondition: the tree has a Shipper, and is not mounted yet.
// Error: io_error, after which no command may run.
inline Result<void> prepare_sqlite_recovery(VolumeTree& tree) {
  if (auto mended = mend_wals(tree); !mended) return mended;
  return settle_super_journals(tree);
}

}  // namespace quorate::volume
