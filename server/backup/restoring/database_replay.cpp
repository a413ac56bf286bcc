#include "server/backup/restoring/database_replay.hpp"

#include "core/replica/replica_restore.hpp"
#include "server/cluster/offline_replay.hpp"

namespace quorate {

Result<void> DatabaseReplay::add(const Entry& entry) {
  Result<void> done = write(entry);
  if (!done && done.error().code == ErrorCode::quarantined) done.error().code = ErrorCode::corrupt;
  return done;
}

Result<void> DatabaseReplay::write(const Entry& entry) {
  const bool is_new = entry.index > database_.engine->get_version().index;
  // A snapshot lacks the chunks that came before it.
  if (entry.kind == EntryKind::restore) {
    const auto record = decode_restore(*entry.payload);
    if (!record) return fail(record);
    if (record->end && is_new) return replace(entry, *record->end);
    if (record->bytes.empty())
      database_.snapshots->drop_replacement();
    else if (auto written = database_.snapshots->write_replacement(*record); !written)
      return written;
  }
  return is_new ? replay_->add(entry) : Result<void>();
}

Result<void> DatabaseReplay::replace(const Entry& entry, const RestoreEnd& end) {
  SnapshotStore& files = *database_.snapshots;
  ReplicatedEngine& engine = *database_.engine;
  const Result<bool> is_whole = files.has_replacement(end);
  if (!is_whole) return fail(is_whole);
  if (!*is_whole) {
    return fail(ErrorCode::corrupt, "The beginning of the file that entry " +
                                        std::to_string(entry.index) + " restores is missing.");
  }
  replay_.emplace(engine, id_);
  if (auto made = make_replacement(entry, end, std::nullopt, engine, engine, files); !made)
    return made;
  return install_completed_snapshot(engine, files);
}

}  // namespace quorate
