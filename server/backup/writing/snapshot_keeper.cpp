#include "server/backup/writing/snapshot_keeper.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "base/util/unix_time.hpp"
#include "server/backup/writing/backup_expiry.hpp"

namespace quorate {
namespace {

// A database may be opening, or applying its last entries.
constexpr std::chrono::seconds kDatabasePatience{10};
constexpr std::chrono::milliseconds kLogEndPause{20};

}  // namespace

std::string name_for_backup(const DatabaseDirectory& databases, DatabaseId id) {
  const std::string name =
      databases.known_database(id).value_or(all_databases(Catalog())[id].info).name;
  return name.empty() ? database_id_text(id) : name;
}

bool SnapshotKeeper::is_awaited(const BackupCatalog& files) const {
  const std::vector<BackupManifest> all = files.all_manifests();
  return is_log_lost_ || all.empty() ||
         files.reach_from(all.back().log_after) < parts_.log.closed_end();
}

void SnapshotKeeper::want(DatabaseId id) {
  needs_.wanted.try_emplace(id);
  snapshots_[id] = {.database = id};
}

void SnapshotKeeper::lose(DatabaseId id, Index index) {
  want(id);
  needs_.lost[id] = std::max(needs_.lost[id], index);
}

void SnapshotKeeper::lose_log() {
  job_.reset();
  is_log_lost_ = true;
  lose(kMainDatabase, parts_.log.closed_end());
}

Result<void> SnapshotKeeper::begin_log(const Round& round, Index after) {
  job_.reset();
  is_log_lost_ = true;
  want(kMainDatabase);
  if (std::ranges::count(needs_.due(), kMainDatabase) != 0) {
    Result<void> taken =
        take_named(round, {.least_index = after + 1, .idle_index = round.node.applied});
    if (taken) return {};
    taken.error().message.insert(0, "A snapshot failed for the database main: ");
    needs_.note_failure(kMainDatabase, taken.error(), parts_.options.every);
  }
  const std::shared_ptr<const Catalog> known = parts_.databases.known_catalog();
  if (!known || known->records().empty() || parts_.store.is_cancelled)
    return fail(*needs_.failure());
  return add_name(round.files,
                  {.index = round.node.index, .time_ms = unix_ms(), .digest = kUnknownDigest});
}

Result<void> SnapshotKeeper::take_over(BackupCatalog& files) {
  const BackupSnapshot& named = files.snapshots.back();
  if (renewed_ms_ == 0) renewed_ms_ = named.time_ms;
  if (named.parts == 0) lose(named.database, named.index);
  if (!files.manifests.empty() && files.manifests.back().time_ms != based_on_ms_) {
    Result<ManifestContent> latest = read_manifest(parts_.store, files, files.manifests.back());
    if (!latest && !is_lost(latest.error())) return fail(latest);
    job_.reset();
    is_log_lost_ |= !latest;
    snapshots_ = latest ? std::move(latest->snapshots) : SnapshotsByDatabase();
    based_on_ms_ = files.manifests.back().time_ms;
    for (const auto& [id, snapshot] : snapshots_) {
      if (snapshot.parts == 0) want(id);
    }
    for (const auto& [id, index] : needs_.lost) want(id);
  }
  for (const auto& [id, index] : files.losses) {
    if (!needs_.lost.contains(id) || needs_.lost.at(id) < index) lose(id, index);
  }
  const auto known = needs_.wanted.empty() ? nullptr : parts_.databases.known_catalog();
  // Until the backup has a deletion, a restore still needs the database.
  for (const DatabaseId id : std::exchange(deleted_, {})) {
    needs_.wanted.erase(id);
    needs_.end_loss(id, parts_.store, files);
  }
  if (!known || known->position().index < parts_.unfinished.end()) return {};
  const std::map<DatabaseId, DatabaseRecord> living = all_databases(*known);
  for (const auto& [id, failure] : needs_.wanted) {
    if (!living.contains(id)) deleted_.push_back(id);
  }
  return {};
}

Result<void> SnapshotKeeper::advance(const Round& round) {
  if (auto begun = job_ ? Result<void>() : begin(round); !begun || !job_) return begun;
  while (!job_->expired.empty() || !job_->waiting.empty()) {
    // First, because the store may be full. If it refuses, the next renewal tries again.
    if (!job_->expired.empty()) {
      const Result<void> removed = parts_.store.remove(job_->expired.back());
      job_->expired.pop_back();
      if (!removed) spdlog::warn("backup: {}", removed.error().message);
      if (!removed) job_->expired.clear();
    } else {
      keep_database(round, job_->waiting.front());
      job_->waiting.pop_front();
    }
    has_progress_ = !job_->waiting.empty() || !job_->expired.empty();
    if (has_progress_ && round.is_over()) return {};
  }
  job_->waiting.swap(job_->deferred);
  return job_->waiting.empty() ? finish(round) : Result<void>();
}

// Leaves no job if nothing is due, or the node's catalog is behind the backup.
Result<void> SnapshotKeeper::begin(const Round& round) {
  const BackupCatalog& files = round.files;
  const BackupSnapshot& named = files.snapshots.back();
  is_renewal_due_ |= std::abs(unix_ms() - renewed_ms_) > parts_.options.snapshot_every.count();
  const bool renews =
      is_renewal_due_ || is_awaited(files) || (named.has_databases && based_on_ms_ < named.time_ms);
  if (!renews && !is_manifest_due_ && needs_.due().empty()) return {};
  const std::shared_ptr<const Catalog> known = parts_.databases.known_catalog();
  if (!known) return fail(ErrorCode::node_unavailable, "This node has no list of the databases.");
  if (known->position().index < parts_.unfinished.end()) return {};
  Job job{.manifest = {.index = known->position().index,
                       .log_after = renews ? parts_.unfinished.all_after()
                                           : files.all_manifests().back().log_after},
          .catalog = *known};
  if (renews) {
    if (auto planned = plan_renewal(files, job); !planned) return planned;
  }
  if (std::exchange(is_renewal_due_, false)) {
    want(named.database);
    renewed_ms_ = unix_ms();
  }
  job.waiting = needs_.due();
  job_ = std::move(job);
  return {};
}

// An idle database keeps its snapshot, and costs no request.
Result<void> SnapshotKeeper::plan_renewal(const BackupCatalog& files, Job& job) {
  auto paths = parts_.store.list(files.path_of(std::string(kDatabasesDirectory)));
  if (!paths) return fail(paths);
  std::erase_if(snapshots_,
                [&](const auto& each) { return job.catalog.find(each.first) == nullptr; });
  for (const auto& [id, record] : job.catalog.records()) {
    if (record.last == record.created) continue;
    if (!has_all_parts(files, snapshots_[id], *paths)) lose(id);
    if (snapshots_[id].index < record.last.index) want(id);
  }
  auto expired = find_expired_parts(parts_.store, files, std::move(*paths));
  if (!expired) return fail(expired);
  job.expired = std::move(*expired);
  is_manifest_due_ = true;
  return {};
}

void SnapshotKeeper::keep_database(const Round& round, DatabaseId id) {
  if (!needs_.wanted.contains(id)) return;
  const BackupWriter::Order order{
      .database = id,
      .least_index = needs_.lost.contains(id) ? needs_.lost.at(id) : 0,
      .idle_index = std::min(round.node.applied, parts_.unfinished.all_after(id)),
      .meanwhile = round.keep_log};
  Result<void> taken = id == kMainDatabase ? take_named(round, order) : take_listed(round, order);
  if (taken) return;
  if (!job_->patience) job_->patience = SteadyTime::clock::now() + kDatabasePatience;
  if (taken.error().code == ErrorCode::node_unavailable && !needs_.wanted[id] &&
      SteadyTime::clock::now() < *job_->patience)
    return job_->deferred.push_back(id);
  taken.error().message.insert(
      0, "A snapshot failed for the database " + name_for_backup(parts_.databases, id) + ": ");
  needs_.note_failure(id, taken.error(), parts_.options.every);
}

Result<void> SnapshotKeeper::take_listed(const Round& round, BackupWriter::Order order) {
  const DatabaseId id = order.database;
  const DatabaseRecord* const record = job_->catalog.find(id);
  if (record == nullptr) return {};
  order.least_index = std::max(order.least_index, record->last.index);
  order.least_ms = based_on_ms_ + 1;
  order.idle_index = 0;
  const Result<BackupSnapshot> snapshot = parts_.writer.put_snapshot(round.files, order);
  if (!snapshot) {
    const std::shared_ptr<const Catalog> known = parts_.databases.known_catalog();
    if (!known || !known->was_dropped(id)) return fail(snapshot);
    // The manifest then counts only from after the deletion.
    job_->manifest.index = std::max(job_->manifest.index, known->position().index);
    snapshots_.erase(id);
  } else if (needs_.meet(*snapshot)) {
    snapshots_[id] = *snapshot;
    parts_.watch.note_listed(*snapshot);
    is_manifest_due_ = true;
  }
  return {};
}

Result<void> SnapshotKeeper::take_named(const Round& round, BackupWriter::Order order) {
  BackupCatalog& files = round.files;
  order.idle_digest = round.node.digest;
  // An earlier one would need the file's chunks, which the manifest does not keep.
  order.least_index = std::max(order.least_index, parts_.unfinished.replaced_at(order.database));
  if (!files.snapshots.empty()) {
    // The names must be in order, whatever the clock says.
    const BackupSnapshot& former = files.snapshots.back();
    order.least_index = std::max(order.least_index, former.index);
    if (round.node.applied <= former.index) order.least_ms = former.time_ms + 1;
  }
  const Result<BackupSnapshot> snapshot = parts_.writer.put_snapshot(files, order);
  if (!snapshot) return fail(snapshot);
  // A name beyond the end of the log would look like a gap to the other databases.
  const auto reach = [&]() -> Result<void> {
    if (!round.keep_log) return {};
    if (auto kept = round.keep_log(); !kept || parts_.log.closed_end() >= snapshot->index)
      return kept;
    return fail(ErrorCode::node_unavailable, "The end of the log is still being written.");
  };
  Result<void> added = retry_until(
      SteadyTime::clock::now() + kDatabasePatience, kLogEndPause, reach, [this](const Error& why) {
        return why.code == ErrorCode::node_unavailable && !parts_.store.is_cancelled;
      });
  if (added) added = add_name(files, *snapshot);
  if (!added) {
    [[maybe_unused]] const Result<void> removed = remove_snapshot(parts_.store, files, *snapshot);
    return added;
  }
  spdlog::info("backup: a snapshot of index {}", snapshot->index);
  if (needs_.meet(*snapshot)) needs_.end_loss(order.database, parts_.store, files);
  return {};
}

Result<void> SnapshotKeeper::add_name(BackupCatalog& files, BackupSnapshot snapshot) {
  snapshot.has_databases = true;
  if (auto added = parts_.writer.add_file(files, name_of(snapshot)); !added) return added;
  files.snapshots.push_back(snapshot);
  parts_.watch.note_written(snapshot);
  return {};
}

// Does nothing until the backup's log has reached all snapshots.
Result<void> SnapshotKeeper::finish(const Round& round) {
  BackupCatalog& files = round.files;
  BackupManifest manifest = job_->manifest;
  manifest.time_ms = std::max({unix_ms(), based_on_ms_ + 1, files.snapshots.back().time_ms});
  ManifestContent content{.catalog = job_->catalog};
  // The last point at which all databases restore must not expire.
  const BackupSnapshot& named = files.snapshots.back();
  manifest.is_partial = named.parts == 0 || needs_.lost.contains(named.database);
  const bool is_first = is_awaited(files);
  for (const auto& [id, snapshot] : snapshots_) {
    if (content.catalog.find(id) == nullptr) continue;
    content.snapshots[id] = snapshot;
    manifest.index = std::max(manifest.index, snapshot.index);
    manifest.time_ms = std::max(manifest.time_ms, snapshot.time_ms);
    manifest.is_partial |= snapshot.parts == 0;
    if (snapshot.parts == 0 && is_first) lose(id);
  }
  if (is_manifest_due_ && parts_.log.closed_end() < manifest.index) {
    if (auto kept = round.keep_log(); !kept || parts_.log.closed_end() < manifest.index)
      return kept;
  }
  job_.reset();
  // Another process may have left a gap in the log meanwhile.
  if (!is_manifest_due_ || files.reach_from(manifest.log_after) < manifest.index) return {};
  if (auto stored = needs_.store_losses(parts_.store, files); !stored) return stored;
  if (auto added = parts_.writer.add_file(files, name_of(manifest), encode(content)); !added)
    return added;
  spdlog::info("backup: a manifest of index {}, with {} databases besides main", manifest.index,
               content.catalog.records().size());
  files.manifests.push_back(manifest);
  based_on_ms_ = manifest.time_ms;
  is_manifest_due_ = is_log_lost_ = false;
  for (const auto& [id, index] : std::map(needs_.lost)) {
    if (!needs_.wanted.contains(id)) needs_.end_loss(id, parts_.store, files);
  }
  return {};
}

}  // namespace quorate
