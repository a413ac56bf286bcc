#include "server/backup/writing/backup_writer.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <memory>

#include "core/catalog/catalog.hpp"
#include "core/storage/backed_up.hpp"
#include "core/util/unix_time.hpp"
#include "server/backup/writing/backup_expiry.hpp"

namespace quorate {
namespace {

// Whether the cluster has had other databases than `main`.
Result<bool> has_had_databases(RunningCluster& cluster) {
  if (cluster.databases() == nullptr) return false;
  const std::shared_ptr<const Catalog> known = cluster.databases()->known_catalog();
  if (!known) return fail(ErrorCode::node_unavailable, "This node has no list of the databases.");
  return *known != Catalog(known->position());
}

}  // namespace

Result<void> BackupWriter::take_snapshot(BackupCatalog& catalog, const std::stop_token& stop,
                                         Index idle_index, const Meanwhile& meanwhile) {
  if (failed_snapshot_ && unix_ms() < failed_snapshot_->next_ms)
    return fail(failed_snapshot_->error);
  Result<void> taken =
      add_snapshot(catalog, *stream_snapshot_parts(cluster_), idle_index, stop, meanwhile);
  if (!taken && needs_copy(taken.error())) {
    spdlog::info("backup: the snapshot is copied first. {}", taken.error().message);
    taken = add_snapshot(catalog, *copy_snapshot_parts(cluster_), idle_index, stop, meanwhile);
  }
  if (taken) {
    failed_snapshot_.reset();
    return {};
  }
  taken.error().message = "A snapshot failed: " + taken.error().message;
  failed_snapshot_ = FailedSnapshot::after(failed_snapshot_, taken.error(), every_);
  return taken;
}

Result<void> BackupWriter::add_file(const BackupCatalog& catalog, const std::string& name,
                                    const std::function<Result<void>()>& put) {
  if (auto held = timeline_.check_held(); !held) return held;
  if (auto written = put(); !written) return written;
  const Result<void> held = timeline_.check_held();
  if (held || held.error().code != ErrorCode::leadership_lost) return held;
  // The other process may have missed the file. Unless it is this node's successor, it may go on
  // with another history.
  const ClusterStatus status = cluster_.cluster().known_status();
  if (status.leader != status.source) return held;
  const Result<void> removed = store_.remove(catalog.path_of(name));
  return removed ? held : removed;
}

Result<void> BackupWriter::add_snapshot(BackupCatalog& catalog, SnapshotParts& parts,
                                        Index idle_index, const std::stop_token& stop,
                                        const Meanwhile& meanwhile) {
  const Result<SnapshotPipe::Head> head = parts.head();
  if (!head) return fail(head);
  const Result<bool> has_databases = has_had_databases(cluster_);
  if (!has_databases) return fail(has_databases);
  BackupSnapshot snapshot{.index = head->index,
                          .time_ms = unix_ms(),
                          .digest = head->digest,
                          .has_databases = *has_databases};
  if (*has_databases && head->index <= log_.closed_end())
    snapshot.index = std::max(head->index, idle_index);
  // The next manifest is due once the snapshot is the later of the two, whatever the clocks say.
  if (!catalog.manifests.empty())
    snapshot.time_ms = std::max(snapshot.time_ms, catalog.manifests.back().time_ms + 1);
  Result<void> taken = put_parts(catalog, parts, snapshot, stop, meanwhile);
  if (taken) {
    taken = add_file(catalog, name_of(snapshot), [&] {
      return store_.put(catalog.path_of(name_of(snapshot)),
                        store_.key ? store_.key->fingerprint() : "");
    });
  }
  if (!taken) {
    // What stays is removed later, as strays.
    [[maybe_unused]] const auto removed = remove_snapshot(store_, catalog, snapshot);
    return taken;
  }
  catalog.snapshots.push_back(snapshot);
  watch_.note_written(snapshot);
  spdlog::info("backup: a snapshot of index {}", snapshot.index);
  return {};
}

Result<void> BackupWriter::put_parts(const BackupCatalog& catalog, SnapshotParts& parts,
                                     BackupSnapshot& snapshot, const std::stop_token& stop,
                                     const Meanwhile& meanwhile) {
  auto turn_at = std::chrono::steady_clock::now() + every_;
  while (!stop.stop_requested()) {
    const Result<std::string> bytes = parts.next();
    if (!bytes) return fail(bytes);
    if (bytes->empty()) return {};
    const std::string name = name_of_part(snapshot, ++snapshot.parts);
    if (auto written = write_file(store_, catalog, name, *bytes); !written) return written;
    const bool is_due = std::chrono::steady_clock::now() >= turn_at || is_backup_awaited();
    if (!meanwhile || !is_due) continue;
    if (auto done = meanwhile(); !done) return done;
    turn_at = std::chrono::steady_clock::now() + every_;
  }
  return fail(ErrorCode::shutting_down, "The server stops during a snapshot.");
}

}  // namespace quorate
