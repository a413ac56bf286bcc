#include "server/cluster/offline_replay.hpp"

#include <optional>
#include <utility>

#include "core/replica/log_replay.hpp"
#include "core/replica/replica_restore.hpp"
#include "core/wire/batch_codec.hpp"

namespace quorate {
namespace {

Result<void> finish_restore(const Entry& entry, const RestoreEnd& end, ReplicatedEngine& engine,
                            SnapshotStore& snapshots) {
  const auto is_whole = snapshots.has_replacement(end);
  if (!is_whole) return fail(is_whole);
  if (!*is_whole) {
    return fail(ErrorCode::corrupt, "The beginning of the file that entry " +
                                        std::to_string(entry.index) + " restores is missing.");
  }
  if (auto made = make_replacement(entry, end, engine, engine, snapshots); !made) return made;
  return install_completed_snapshot(engine, snapshots);
}

}  // namespace

Result<void> replay_restore(const Entry& entry, bool is_new, ReplicatedEngine& engine,
                            SnapshotStore& snapshots) {
  const auto record = decode_restore(*entry.payload);
  if (!record) return fail(record);
  if (record->end && is_new) return finish_restore(entry, *record->end, engine, snapshots);
  if (record->bytes.empty()) {
    snapshots.drop_replacement();
  } else if (auto written = snapshots.write_replacement(*record); !written) {
    return written;
  }
  return is_new ? LogReplay(engine, entry.database).add(entry) : Result<void>();
}

Result<std::size_t> replay_offline(std::span<const Entry> entries, ReplicatedEngine& engine,
                                   SnapshotStore& snapshots) {
  std::optional<LogReplay> replay;
  for (std::size_t applied = 0; applied < entries.size(); ++applied) {
    const Entry& entry = entries[applied];
    // A restore cancels an unfinished batch.
    if (!replay || entry.kind == EntryKind::restore) replay.emplace(engine, entry.database);
    const Result<void> done = entry.kind == EntryKind::restore
                                  ? replay_restore(entry, true, engine, snapshots)
                                  : replay->add(entry);
    if (done) continue;
    const ErrorCode code = done.error().code;
    if (code == ErrorCode::quarantined || code == ErrorCode::corrupt) return applied;
    return fail(done);
  }
  return entries.size();
}

Result<void> install_completed_snapshot(ReplicatedEngine& engine, SnapshotStore& snapshots) {
  const auto file = snapshots.completed();
  if (!file) return {};
  if (auto restored = engine.restore(*file); !restored) return restored;
  return snapshots.remove_completed();
}

Result<void> level_with_copy(EngineReplica& engine) {
  if (engine.missing_entries().empty()) return {};
  const auto meta = engine.read_meta();
  return meta ? engine.write_meta(meta->value()) : fail(meta);
}

}  // namespace quorate
