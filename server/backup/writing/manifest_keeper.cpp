#include "server/backup/writing/manifest_keeper.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <set>

#include "core/util/unix_time.hpp"

namespace quorate {
namespace {

// A database may be opening, or applying its last entries.
constexpr std::int64_t kDatabasePatienceMs = 10'000;

bool is_manifest_due(const BackupCatalog& files) {
  const BackupSnapshot& latest = files.snapshots.back();
  return latest.has_databases &&
         (files.manifests.empty() || files.manifests.back().time_ms < latest.time_ms);
}

std::vector<std::string> paths_of_parts(const BackupCatalog& files,
                                        const BackupSnapshot& snapshot) {
  std::vector<std::string> paths;
  for (std::uint64_t part = 1; part <= snapshot.parts; ++part)
    paths.push_back(files.cluster_id + "/" + name_of_part(snapshot, part));
  return paths;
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

Result<void> read_parts_back(BackupStore& store, const BackupCatalog& files,
                             const BackupSnapshot& snapshot) {
  for (std::uint64_t part = 1; part <= snapshot.parts; ++part) {
    if (auto read = read_file(store, files, name_of_part(snapshot, part)); !read) return fail(read);
  }
  return {};
}

}  // namespace

bool ManifestKeeper::is_awaited(const BackupCatalog& files) const {
  if (files.snapshots.empty() || !files.snapshots.back().has_databases) return false;
  if (needs_another_) return true;
  if (!is_manifest_due(files)) return false;
  const std::vector<BackupManifest> all = files.all_manifests();
  return all.empty() || files.reach_from(all.back().log_after) < files.snapshots.back().index;
}

void ManifestKeeper::await_another() {
  if (job_ && job_->reads_back) is_distrusted_ = true;
  job_.reset();
  needs_another_ = true;
}

void ManifestKeeper::forget() {
  snapshots_.clear();
  based_on_ms_ = 0;
  job_.reset();
  failure_.reset();
  needs_another_ = is_distrusted_ = has_progress_ = false;
}

void ManifestKeeper::advance(const Round& round) {
  if (!round.files.snapshots.back().has_databases) {
    needs_another_ = is_distrusted_ = false;
    return;
  }
  if (failure_ && unix_ms() < failure_->next_ms) return;
  Result<void> done = work(round);
  if (done) return failure_.reset();
  has_progress_ = false;
  failure_ = FailedSnapshot::after(failure_, std::move(done.error()), every_);
}

Result<void> ManifestKeeper::work(const Round& round) {
  const std::vector<BackupManifest>& manifests = round.files.manifests;
  // Another process has written one meanwhile.
  if (job_ && !manifests.empty() && manifests.back().time_ms != based_on_ms_) job_.reset();
  if (!job_ && (needs_another_ || is_distrusted_ || is_manifest_due(round.files))) {
    if (auto begun = begin(round); !begun) return begun;
  }
  if (!job_) return {};
  while (!job_->expired.empty() || !job_->waiting.empty()) {
    // First, because the store may be full. If it refuses, the next manifest tries again.
    if (!job_->expired.empty()) {
      const Result<void> removed = store_.remove(job_->expired.back());
      job_->expired.pop_back();
      if (!removed) spdlog::warn("backup: {}", removed.error().message);
      if (!removed) job_->expired.clear();
    } else {
      const DatabaseId id = job_->waiting.front();
      job_->waiting.pop_front();
      const Result<void> kept = keep_database(round, id);
      if (!kept) {
        job_->waiting.push_back(id);
        if (job_->stalled_since_ms == 0) job_->stalled_since_ms = unix_ms();
        const bool may_wait = kept.error().code == ErrorCode::node_unavailable &&
                              unix_ms() - job_->stalled_since_ms < kDatabasePatienceMs;
        return may_wait ? Result<void>() : kept;
      }
      job_->stalled_since_ms = 0;
    }
    has_progress_ = true;
    if (round.is_over()) return {};
  }
  return finish(round);
}

// Leaves no job if the node's catalog is behind the backup.
Result<void> ManifestKeeper::begin(const Round& round) {
  const std::shared_ptr<const Catalog> known =
      databases_ != nullptr ? databases_->known_catalog() : nullptr;
  if (!known || known->position().index < round.unfinished.end()) return {};
  if (auto taken = take_over(round.files); !taken) return taken;
  auto paths = store_.list(round.files.cluster_id + "/" + std::string(kDatabasesDirectory));
  if (!paths) return fail(paths);
  const auto is_there = [&paths](const std::string& path) {
    return std::ranges::binary_search(*paths, path);
  };
  std::erase_if(snapshots_, [&](const auto& each) {
    return known->find(each.first) == nullptr ||
           !std::ranges::all_of(paths_of_parts(round.files, each.second), is_there);
  });
  auto expired = find_expired_parts(store_, round.files, std::move(*paths));
  if (!expired) return fail(expired);
  job_ =
      Job{.manifest = {.index = known->position().index, .log_after = round.unfinished.all_after()},
          .catalog = *known,
          .expired = std::move(*expired),
          .reads_back = std::exchange(is_distrusted_, false)};
  for (const auto& [id, record] : known->records()) {
    if (!is_current(record) || (job_->reads_back && snapshots_.contains(id)))
      job_->waiting.push_back(id);
  }
  has_progress_ = true;
  return {};
}

// Without the latest manifest, every database gets a new snapshot.
Result<void> ManifestKeeper::take_over(const BackupCatalog& files) {
  if (files.manifests.empty() || files.manifests.back().time_ms == based_on_ms_) return {};
  Result<ManifestContent> latest = read_manifest(store_, files, files.manifests.back());
  if (!latest && !is_lost(latest.error())) return fail(latest);
  snapshots_ = latest ? std::move(latest->snapshots) : SnapshotsByDatabase();
  based_on_ms_ = files.manifests.back().time_ms;
  return {};
}

bool ManifestKeeper::is_current(const DatabaseRecord& record) const {
  const auto snapshot = snapshots_.find(record.info.id);
  return record.last == record.created ||
         (snapshot != snapshots_.end() && snapshot->second.index >= record.last.index);
}

Result<void> ManifestKeeper::keep_database(const Round& round, DatabaseId id) {
  const DatabaseRecord& record = *job_->catalog.find(id);
  if (is_current(record)) {
    Result<void> read = read_parts_back(store_, round.files, snapshots_.at(id));
    if (read || !is_lost(read.error())) return read;
    spdlog::error("backup: {} A new snapshot follows.", read.error().message);
  }
  snapshots_.erase(id);
  Result<void> added = add_snapshot(round, record);
  if (added) return {};
  const std::shared_ptr<const Catalog> known = databases_->known_catalog();
  if (known && known->position().index >= job_->catalog.position().index &&
      known->find(id) == nullptr) {
    // The manifest then counts only from after the deletion.
    job_->manifest.index = std::max(job_->manifest.index, known->position().index);
    return {};
  }
  added.error().message = "A snapshot of the database " +
                          (record.info.name.empty() ? database_id_text(id) : record.info.name) +
                          " failed: " + added.error().message;
  return added;
}

Result<void> ManifestKeeper::add_snapshot(const Round& round, const DatabaseRecord& record) {
  const std::unique_ptr<SnapshotParts> parts = stream_snapshot_parts(*databases_, record.info.id);
  const Result<SnapshotPipe::Head> head = parts->head();
  if (!head) return fail(head);
  if (head->index < record.last.index)
    return fail(ErrorCode::node_unavailable, "This node has not applied its last writes.");
  BackupSnapshot snapshot{.index = head->index,
                          .time_ms = std::max(unix_ms(), based_on_ms_ + 1),
                          .digest = head->digest,
                          .database = record.info.id};
  Result<void> put = round.put_parts(*parts, snapshot);
  if (put) {
    snapshots_[record.info.id] = snapshot;
    return {};
  }
  // What stays expires like any other part.
  for (const std::string& path : paths_of_parts(round.files, snapshot)) {
    if (!store_.remove(path)) break;
  }
  return put;
}

// Does nothing until the backup's log has reached all snapshots.
Result<void> ManifestKeeper::finish(const Round& round) {
  BackupManifest manifest = job_->manifest;
  manifest.time_ms = std::max({unix_ms(), based_on_ms_ + 1, round.files.snapshots.back().time_ms});
  for (const auto& [id, snapshot] : snapshots_) {
    manifest.index = std::max(manifest.index, snapshot.index);
    manifest.time_ms = std::max(manifest.time_ms, snapshot.time_ms);
  }
  if (round.log.closed_end() < manifest.index) return {};
  // Another process has left a gap in the log meanwhile.
  if (round.files.reach_from(manifest.log_after) < manifest.index) {
    job_.reset();
    return {};
  }
  const ManifestContent content{.catalog = job_->catalog, .snapshots = snapshots_};
  if (auto added = round.add_file(name_of(manifest), encode(content)); !added) return added;
  spdlog::info("backup: a manifest of index {}, with {} databases besides main", manifest.index,
               content.catalog.records().size());
  round.files.manifests.push_back(manifest);
  based_on_ms_ = manifest.time_ms;
  job_.reset();
  needs_another_ = has_progress_ = false;
  return {};
}

}  // namespace quorate
