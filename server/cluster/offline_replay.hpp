// Applies log entries to a database of a stopped node, for `quorate recover` and for restores.
// Blocks.
#pragma once

#include <span>

#include "core/consensus/types.hpp"
#include "core/storage/replicated_engine.hpp"
#include "core/storage/snapshot_store.hpp"

namespace quorate {

// Applies entries of one database in order, restores too, until one does not fit. Returns how many
// it has applied. Errors: io_error, disk_full.
Result<std::size_t> replay_offline(std::span<const Entry> entries, ReplicatedEngine& engine,
                                   SnapshotStore& snapshots);

// Applies an entry of a restore. Unless it `is_new` to the engine, only its chunk is stored,
// because a snapshot lacks the chunks that came before it. Errors: corrupt, quarantined, io_error,
// disk_full.
Result<void> replay_restore(const Entry& entry, bool is_new, ReplicatedEngine& engine,
                            SnapshotStore& snapshots);

// Replaces the database with the complete snapshot, if there is one. Unlike restore_completed(), it
// keeps a damaged one, because no other node may be left. Errors: those of EngineFiles::restore().
Result<void> install_completed_snapshot(ReplicatedEngine& engine, SnapshotStore& snapshots);

// Continues from the copy's position, whichever entries the other parts of the engine have.
Result<void> level_with_copy(EngineReplica& engine);

}  // namespace quorate
