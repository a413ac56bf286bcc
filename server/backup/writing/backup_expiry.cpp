#include "server/backup/writing/backup_expiry.hpp"

#include <string>
#include <vector>

namespace quorate {
namespace {

// Until then, another leader may still be uploading the snapshot of a part.
constexpr std::chrono::milliseconds kStrayTime = std::chrono::hours(24);

}  // namespace

Result<void> remove_snapshot(BackupStore& store, const BackupCatalog& catalog,
                             const BackupSnapshot& snapshot) {
  // Without this file, the others do not count.
  if (auto removed = store.remove(catalog.path_of(name_of(snapshot))); !removed) return removed;
  for (std::uint64_t part = 1; part <= snapshot.parts; ++part) {
    const std::string name = catalog.path_of(name_of_part(snapshot, part));
    if (auto removed = store.remove(name); !removed) return removed;
  }
  return {};
}

Result<void> remove_expired_files(BackupStore& store, BackupCatalog& catalog,
                                  std::chrono::milliseconds keep, std::int64_t now_ms) {
  std::vector<BackupSnapshot>& snapshots = catalog.snapshots;
  std::vector<BackupManifest>& manifests = catalog.manifests;
  const auto is_old = [&](const auto& file) { return now_ms - file.time_ms > keep.count(); };
  // Until then, the other databases are restored from the log after an earlier snapshot.
  const bool has_old_manifest = !manifests.empty() && is_old(manifests.front());
  while (snapshots.size() > 1 && is_old(snapshots[1]) &&
         (snapshots[0].has_databases || !snapshots[1].has_databases || has_old_manifest)) {
    if (auto removed = remove_snapshot(store, catalog, snapshots.front()); !removed) return removed;
    snapshots.erase(snapshots.begin());
  }
  // Removes the first files of a list for as long as they are needless.
  const auto remove_first = [&](auto& files, const auto& is_needless) -> Result<void> {
    for (; !files.empty() && is_needless(files.front()); files.erase(files.begin())) {
      if (auto removed = store.remove(catalog.path_of(name_of(files.front()))); !removed)
        return removed;
    }
    return {};
  };
  Result<void> removed =
      remove_first(manifests, [&](auto&) { return manifests.size() > 1 && is_old(manifests[1]); });
  if (!removed) return removed;
  removed = remove_first(catalog.logs, [&](const BackupLog& log) {
    if (snapshots.empty() || log.last > snapshots.front().index || !is_old(snapshots.front()))
      return false;
    return manifests.empty() ? !snapshots.front().has_databases
                             : log.last <= manifests.front().log_after;
  });
  if (removed)
    removed = remove_first(catalog.checks, [&](auto&) { return catalog.checks.size() > 1; });
  if (!removed) return removed;
  return remove_first(catalog.strays, [&](const StrayPart& stray) {
    return now_ms - stray.time_ms > kStrayTime.count();
  });
}

}  // namespace quorate
