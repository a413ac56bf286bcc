#include "server/backup/writing/backup_expiry.hpp"

#include <algorithm>
#include <set>

#include "server/backup/format/manifest_content.hpp"

namespace quorate {
namespace {

// Until then, another leader may still be uploading the snapshot of a part.
constexpr std::chrono::milliseconds kStrayTime = std::chrono::hours(24);

}  // namespace

std::vector<std::string> paths_of_parts(const BackupCatalog& files,
                                        const BackupSnapshot& snapshot) {
  std::vector<std::string> paths;
  for (std::uint64_t part = 1; part <= snapshot.parts; ++part)
    paths.push_back(files.path_of(name_of_part(snapshot, part)));
  return paths;
}

bool has_all_parts(const BackupCatalog& files, const BackupSnapshot& snapshot,
                   const std::vector<std::string>& paths) {
  return std::ranges::all_of(paths_of_parts(files, snapshot), [&paths](const std::string& path) {
    return std::ranges::binary_search(paths, path);
  });
}

// A manifest has only snapshots of the one before it, and newer ones. So a part that is not newer
// than the oldest manifest, and is not in it, is in none.
Result<std::vector<std::string>> find_expired_parts(BackupStore& store, const BackupCatalog& files,
                                                    std::vector<std::string> paths) {
  if (files.manifests.empty()) return std::vector<std::string>();
  const BackupManifest& oldest = files.manifests.front();
  const Result<ManifestContent> content = read_manifest(store, files, oldest);
  if (!content && is_lost(content.error())) return std::vector<std::string>();
  if (!content) return fail(content);
  std::set<std::string> needed;
  for (const auto& [id, snapshot] : content->snapshots) {
    for (std::string& path : paths_of_parts(files, snapshot)) needed.insert(std::move(path));
  }
  std::erase_if(paths, [&](const std::string& path) {
    const auto time_ms =
        time_of_database_part(std::string_view(path).substr(files.cluster_id.size() + 1));
    return !time_ms || *time_ms > oldest.time_ms || needed.contains(path);
  });
  return paths;
}

Result<void> remove_snapshot(BackupStore& store, const BackupCatalog& catalog,
                             const BackupSnapshot& snapshot) {
  // Without this file, the others do not count.
  if (auto removed = store.remove(catalog.path_of(name_of(snapshot))); !removed) return removed;
  for (const std::string& name : paths_of_parts(catalog, snapshot)) {
    if (auto removed = store.remove(name); !removed) return removed;
  }
  return {};
}

Result<void> remove_expired_files(BackupStore& store, BackupCatalog& catalog,
                                  std::chrono::milliseconds keep, std::int64_t now_ms) {
  std::vector<BackupSnapshot>& snapshots = catalog.snapshots;
  std::vector<BackupManifest>& manifests = catalog.manifests;
  const auto is_old = [&](const auto& file) { return now_ms - file.time_ms > keep.count(); };
  // Only the next complete file takes the place of an earlier one.
  const auto has_old_snapshot = [&] {
    const auto next = std::find_if(snapshots.begin() + 1, snapshots.end(),
                                   [](const BackupSnapshot& each) { return each.parts != 0; });
    return next != snapshots.end() && is_old(*next);
  };
  // The time of a manifest never goes back, so it may be that of a clock that was ahead.
  const auto has_old_manifest = [&](std::ptrdiff_t from) {
    const auto next = std::ranges::find(manifests.begin() + from, manifests.end(), false,
                                        &BackupManifest::is_partial);
    return next != manifests.end() &&
           (is_old(*next) ||
            (!snapshots.empty() && is_old(snapshots[0]) && next->index < snapshots[0].index));
  };
  // The last point at which all databases restore needs its snapshot of `main` too.
  const auto is_of_last_complete_point = [&] {
    const auto last =
        std::ranges::find(manifests.rbegin(), manifests.rend(), false, &BackupManifest::is_partial);
    return last != manifests.rend() && last->time_ms < snapshots[1].time_ms &&
           last->index < snapshots[1].index;
  };
  // Without an old manifest, the other databases are restored from the log after an earlier
  // snapshot.
  while (snapshots.size() > 1 && has_old_snapshot() && !is_of_last_complete_point() &&
         (snapshots[0].has_databases || !snapshots[1].has_databases || has_old_manifest(0))) {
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
  Result<void> removed = remove_first(manifests, [&](auto&) { return has_old_manifest(1); });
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
