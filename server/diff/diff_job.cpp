#include "server/diff/diff_job.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include "base/util/error_reason.hpp"
#include "server/backup/restoring/database_rebuilder.hpp"
#include "server/backup/restoring/restored_node.hpp"

namespace quorate {

BackupManifest DiffJob::first_manifest() const {
  return starting_points(files).at(0);
}

Index DiffJob::index_of(const BackupMoment& moment) const {
  if (moment.index > to || (wanted.to.time_ms && moment.time_ms > wanted.to.time_ms)) return to + 1;
  BackupReader reader(store, files);
  const Result<BackupPoint> point = find_point(reader, moment);
  throw_if_failed(point);
  return point->index;
}

DatabaseRecord DiffJob::record_at(Index index) const {
  if (index < database.created_index) {
    throw ThrownError({.code = ErrorCode::not_found,
                       .message = "The database was created later, at " +
                                  place_text(database.created_index, database.created_ms) + "."});
  }
  BackupReader reader(store, files);
  const Result<DatabaseRecord> record = find_database(reader, index, database.name);
  if (record && record->info.id == database.id) return *record;
  // That reason would tell the client that the database is gone now.
  if (!record && record.error().reason != ErrorReason::unknown_database) throw_if_failed(record);
  throw ThrownError(
      {.code = ErrorCode::not_found,
       .message = "The database did not exist at index " + std::to_string(index) + "."});
}

NodeConfig DiffJob::restore(Index index, const char* name) const {
  const DatabaseRecord record = record_at(index);
  std::filesystem::remove_all(directory / name);
  std::filesystem::create_directory(directory / name);
  NodeConfig node = restored_node_in(directory / name);
  BackupReader reader(store, files, [this](std::uint64_t done, std::uint64_t total) {
    channel.show({.step = "restoring", .done = done, .total = total});
  });
  const auto flush = [](DatabaseId, ReplicatedEngine& engine) {
    const Result<std::uint64_t> flushed = engine.flush();
    return flushed ? Result<void>() : fail(flushed);
  };
  throw_if_failed(DatabaseRebuilder(reader, index, node, true).rebuild({record}, flush));
  return node;
}

diff::Pulse DiffJob::pulse() const {
  return [this] {
    if (store.is_cancelled) throw_if_failed(BackupReader(store, files).check_wanted());
  };
}

void DiffJob::write_range(Index from) const {
  if (from > to) {
    throw ThrownError(
        {.code = ErrorCode::malformed_request,
         .message = R"("from" is later than "to", which is index )" + std::to_string(to) + "."});
  }
  // The first snapshot may not be of all databases.
  const std::vector<BackupManifest> manifests = files.all_manifests();
  const BackupManifest first = manifests.empty() ? first_manifest() : manifests.front();
  write({{"type", "range"},
         {"from", from},
         {"to", to},
         {"backup_begins",
          {{"index", std::max(first.index, database.created_index)},
           {"time", time_text(std::max(first.time_ms, database.created_ms))}}}});
}

const char* file_change_text(diff::FileChange change) {
  return std::array{"added", "changed", "deleted", "metadata"}.at(static_cast<std::size_t>(change));
}

JsonTree with_counts(JsonTree table, const diff::RowCounts& rows) {
  table["inserted"] = rows.inserted;
  table["changed"] = rows.changed;
  table["deleted"] = rows.deleted;
  return table;
}

}  // namespace quorate
