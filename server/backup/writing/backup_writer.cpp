#include "server/backup/writing/backup_writer.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "base/util/unix_time.hpp"
#include "core/storage/backed_up.hpp"
#include "server/backup/writing/backup_expiry.hpp"

namespace quorate {

Result<void> BackupWriter::add_file(const BackupCatalog& files, const std::string& name,
                                    std::string_view bytes) {
  if (auto held = timeline_.check_held(); !held) return held;
  Result<void> written =
      bytes.empty() ? store_.put(files.path_of(name), store_.key ? store_.key->fingerprint() : "")
                    : write_file(store_, files, name, bytes);
  if (!written) return written;
  const Result<void> held = timeline_.check_held();
  if (held || held.error().code != ErrorCode::leadership_lost) return held;
  // The other process may have missed the file. Unless it is this node's successor, it may go on
  // with another history.
  const ClusterStatus status = cluster_.cluster().known_status();
  if (status.leader != status.source) return held;
  const Result<void> removed = store_.remove(files.path_of(name));
  return removed ? held : removed;
}

Result<BackupSnapshot> BackupWriter::put_snapshot(const BackupCatalog& files, const Order& order) {
  auto taken = put_parts(files, order, *stream_snapshot_parts(cluster_, order.database));
  if (taken || !needs_copy(taken.error())) return taken;
  spdlog::info("backup: the snapshot is copied first. {}", taken.error().message);
  return put_parts(files, order, *copy_snapshot_parts(cluster_, order.database));
}

Result<BackupSnapshot> BackupWriter::put_parts(const BackupCatalog& files, const Order& order,
                                               SnapshotParts& parts) {
  const Result<SnapshotPipe::Head> head = parts.head();
  if (!head) return fail(head);
  const Index idle_index = head->digest == order.idle_digest ? order.idle_index : 0;
  BackupSnapshot snapshot{.index = std::max(head->index, idle_index),
                          .time_ms = std::max(unix_ms(), order.least_ms),
                          .digest = head->digest,
                          .database = order.database};
  if (snapshot.index < order.least_index)
    return fail(ErrorCode::node_unavailable, "This node has not applied its last writes.");
  auto turn_at = std::chrono::steady_clock::now() + every_;
  Result<void> done;
  while (done) {
    const Result<std::string> bytes =
        store_.is_cancelled ? fail(ErrorCode::shutting_down, "The backup stops.") : parts.next();
    if (bytes && bytes->empty()) return snapshot;
    done = bytes ? write_file(store_, files, name_of_part(snapshot, ++snapshot.parts), *bytes)
                 : fail(bytes);
    const bool is_due = std::chrono::steady_clock::now() >= turn_at || is_backup_awaited();
    if (!done || !order.meanwhile || !is_due) continue;
    done = order.meanwhile();
    turn_at = std::chrono::steady_clock::now() + every_;
  }
  // What stays expires later.
  [[maybe_unused]] const Result<void> removed = remove_snapshot(store_, files, snapshot);
  return fail(done);
}

}  // namespace quorate
