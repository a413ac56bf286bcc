#include "server/backup/writing/snapshot_needs.hpp"

#include <utility>

#include "base/util/backoff.hpp"

namespace quorate {

std::deque<DatabaseId> SnapshotNeeds::due() const {
  std::deque<DatabaseId> ids;
  for (const auto& [id, failed] : wanted) {
    if (!failed || SteadyTime::clock::now() >= failed->retry_at) ids.push_back(id);
  }
  return ids;
}

void SnapshotNeeds::note_failure(DatabaseId id, Error error, std::chrono::milliseconds every) {
  const Backoff<> backoff{.first = 2 * every, .longest = std::chrono::minutes(10)};
  const auto pause = backoff.after(wanted[id] ? wanted[id]->pause : std::chrono::milliseconds(0));
  wanted[id] = {
      .error = std::move(error), .pause = pause, .retry_at = SteadyTime::clock::now() + pause};
}

std::optional<Error> SnapshotNeeds::failure() const {
  for (const auto& [id, failed] : wanted) {
    if (failed) return failed->error;
  }
  return std::nullopt;
}

bool SnapshotNeeds::meet(const BackupSnapshot& snapshot) {
  const auto loss = lost.find(snapshot.database);
  if (loss != lost.end() && loss->second > snapshot.index) return false;
  wanted.erase(snapshot.database);
  return true;
}

Result<void> SnapshotNeeds::store_losses(BackupStore& store, BackupCatalog& files) const {
  for (const auto& loss : lost) {
    if (files.losses.contains(loss)) continue;
    if (auto put = store.put(files.path_of(name_of(loss)), ""); !put) return put;
    files.losses.insert(loss);
  }
  return {};
}

void SnapshotNeeds::end_loss(DatabaseId id, BackupStore& store, BackupCatalog& files) {
  lost.erase(id);
  for (auto loss = files.losses.lower_bound({id, 0});
       loss != files.losses.end() && loss->first == id; loss = files.losses.erase(loss)) {
    // A file that stays costs the next leader one snapshot.
    [[maybe_unused]] const Result<void> removed = store.remove(files.path_of(name_of(*loss)));
  }
}

}  // namespace quorate
