#include "server/backup/restoring/database_replay.hpp"

#include "server/cluster/offline_replay.hpp"

namespace quorate {

Result<void> DatabaseReplay::add(const Entry& entry) {
  Result<void> done = write(entry);
  if (!done && done.error().code == ErrorCode::quarantined) done.error().code = ErrorCode::corrupt;
  return done;
}

Result<void> DatabaseReplay::write(const Entry& entry) {
  const bool is_new = entry.index > database_.engine->get_version().index;
  if (entry.kind != EntryKind::restore) return is_new ? replay_->add(entry) : Result<void>();
  // A restore cancels an unfinished batch.
  replay_.emplace(*database_.engine, id_);
  return replay_restore(entry, is_new, *database_.engine, *database_.snapshots);
}

}  // namespace quorate
