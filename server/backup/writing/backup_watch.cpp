#include "server/backup/writing/backup_watch.hpp"

#include <algorithm>
#include <utility>

#include "server/backup/writing/backup_expiry.hpp"

namespace quorate {
namespace {

// Ten minutes with the usual settings.
constexpr std::uint64_t kLooksPerListing = 60;
// A look ends after this much. Each file counts as at least kFileBytes.
constexpr std::size_t kLookBytes = 32UL * 1024 * 1024;
constexpr std::size_t kFileBytes = 1024UL * 1024;

}  // namespace

Result<void> BackupWatch::look(BackupStore& store, const BackupCatalog& known, Index end,
                               bool has_main) {
  const BackupSnapshot& latest = known.snapshots.back();
  if (std::exchange(snapshot_, name_of(latest)) != name_of(latest)) {
    unread_.clear();
    for (const BackupLog& log : known.logs_after(latest)) unread_.push_back(name_of(log));
    for (std::uint64_t part = 1; part <= latest.parts; ++part)
      unread_.push_back(name_of_part(latest, part));
  }
  for (std::size_t bytes = 0; bytes < kLookBytes && !unread_.empty(); unread_.pop_back()) {
    const auto file = read_file(store, known, unread_.back());
    // All that these files restore is replaced then.
    if (!file && is_lost(file.error())) unread_.clear();
    if (!file) return fail(file);
    bytes += std::max(file->size(), kFileBytes);
  }
  if (++looks_ % kLooksPerListing != 0) return {};
  const auto listed = read_catalogs(store);
  if (!listed) return fail(listed);
  on_listed_(*listed);
  const auto found = std::ranges::find(*listed, known.cluster_id, &BackupCatalog::cluster_id);
  const auto reaches_end = [&](const BackupSnapshot& snapshot) {
    const std::vector<BackupLog> logs = found->logs_after(snapshot);
    return snapshot.has_all_parts && (logs.empty() ? snapshot.index : logs.back().last) >= end;
  };
  const auto has_manifest = [&] {
    // One that is older than the snapshot is about to get a successor.
    if (known.manifests.empty() || known.manifests.back().time_ms < latest.time_ms) return true;
    return !found->manifests.empty() &&
           found->manifests.back().time_ms >= known.manifests.back().time_ms &&
           found->reach_from(found->manifests.back().log_after) >= end;
  };
  if (found != listed->end() && !found->snapshots.empty() &&
      (!has_main || reaches_end(found->snapshots.back())) && has_manifest())
    return {};
  return fail(ErrorCode::not_found, "Files of the backup are missing.");
}

Result<std::vector<DatabaseId>> BackupWatch::look_at_listed(BackupStore& store,
                                                            const BackupCatalog& known,
                                                            const SnapshotsByDatabase& snapshots) {
  std::vector<DatabaseId> lost;
  if (looks_ % kLooksPerListing == 0 && !snapshots.empty()) {
    const auto paths = store.list(known.path_of(std::string(kDatabasesDirectory)));
    if (!paths) return fail(paths);
    for (const auto& [id, snapshot] : snapshots) {
      if (!has_all_parts(known, snapshot, *paths)) lost.push_back(id);
    }
    std::erase_if(read_of_listed_,
                  [&](const auto& each) { return !snapshots.contains(each.first); });
    return lost;
  }
  std::size_t bytes = 0;
  for (const auto& [id, snapshot] : snapshots) {
    ReadParts& read = read_of_listed_[id];
    if (read.time_ms != snapshot.time_ms) read = {.time_ms = snapshot.time_ms};
    for (; bytes < kLookBytes && read.count < snapshot.parts; ++read.count) {
      const auto file = read_file(store, known, name_of_part(snapshot, read.count + 1));
      if (!file && !is_lost(file.error())) return fail(file);
      bytes += std::max(file ? file->size() : 0, kFileBytes);
      if (file) continue;
      lost.push_back(id);
      break;
    }
  }
  return lost;
}

void BackupWatch::note_written(const BackupSnapshot& snapshot) {
  snapshot_ = name_of(snapshot);
  unread_.clear();
}

}  // namespace quorate
