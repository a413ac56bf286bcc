// A transaction over several databases ends each of their rollback journals with the absolute path
// of a super-journal, and commits by deleting that: https://sqlite.org/atomiccommit.html
// SQLite skips the rollback if it misses that file. On another host, or in an export, it would thus
// keep a database that is half written. So a journal is first marked with its super-journal, and
// whoever gets the files next settles the transaction before SQLite sees them.
#pragma once

#include <string_view>
#include <vector>

#include "base/util/error.hpp"
#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

// Must precede a write to a journal that ends with kRollbackMagic. SQLite has the super-journal
// open then, so it is among `open_files` if it is in this volume.
OrErrno<void> mark_journal(VolumeTree& tree, InodeId journal, std::uint64_t offset,
                           std::string_view bytes, const std::vector<InodeId>& open_files);

// Makes ordinary hot journals of those whose transaction is not known to be committed. Its COMMIT
// has not returned, since that waits for the end of the journals. May be repeated after an
// interruption at any point.
// Precondition: the tree has a Shipper, and is not mounted yet.
// Error: io_error, after which no command may run.
Result<void> settle_super_journals(VolumeTree& tree);

}  // namespace quorate::volume
