#include "server/backup/restoring/backup_restore.hpp"

#include <filesystem>
#include <ranges>
#include <utility>

#include "base/files/file.hpp"
#include "base/util/random_number.hpp"
#include "core/storage/space_reserve.hpp"
#include "server/backup/restoring/database_rebuilder.hpp"
#include "server/backup/restoring/later_revocations.hpp"
#include "server/cluster/database_files.hpp"
#include "server/cluster/node_databases.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

Result<RestoredNode> rebuild_chosen(BackupReader& reader, const BackupPoint& point,
                                    const std::vector<DatabaseRecord>& chosen,
                                    const NodeConfig& node, bool keeps_files,
                                    const DatabaseRebuilder::OnRebuilt& on_rebuilt) {
  DatabaseRebuilder rebuilder(reader, point.index, node, keeps_files);
  Result<void> rebuilt = rebuilder.rebuild(chosen, on_rebuilt);
  if (!rebuilt && is_lost(rebuilt.error()) && chosen.size() > 1)
    rebuilt.error().message += " `quorate restore --database` restores one database at a time.";
  if (!rebuilt) return fail(rebuilt);
  const std::string& damage = rebuilder.damage();
  return RestoredNode{
      .index = point.index,
      .is_confirmed = rebuilder.is_confirmed(),
      .is_after_end = point.is_after_end,
      .damage = damage.empty() ? "" : damage + " An older snapshot was used instead.",
      .further_databases = chosen.size() - 1};
}

// Returns RestoredNode::revocations.
std::string revoke_as_later(BackupReader& reader, Index index, Catalog& catalog) {
  const Result<BackupPoint> end = find_point(reader, {});
  if (end && end->index <= index) return {};
  const Result<Catalog> latest = end ? read_catalog_at(reader, end->index) : fail(end);
  if (!latest || !latest->knows_cluster() || !catalog.knows_cluster())
    return "The backup does not tell which logins were revoked after that point. Revoke them "
           "again.\n";
  const Revocations revoked = later_revocations(catalog, *latest);
  if (revoked.texts.empty()) return {};
  ClusterRecord cluster = catalog.cluster();
  cluster.accounts.apply(revoked.change);
  cluster.settings = revoked.settings;
  catalog.set_cluster(std::move(cluster));
  std::string lines = "These were revoked or changed after that point, and do not come back:\n";
  for (const std::string& text : revoked.texts) lines += "  " + text + "\n";
  return lines + "If no admin is left, start the server with --admin-token-file.\n";
}

Result<RestoredNode> restore_cluster(BackupReader& reader, const BackupPoint& point, bool wants_all,
                                     const NodeConfig& node) {
  Result<Catalog> read = read_catalog_at(reader, point.index);
  if (!read && (wants_all || !is_lost(read.error()))) return fail(read);
  const std::string revocations = read ? revoke_as_later(reader, point.index, *read) : "";
  if (read && !wants_all) read->drop_databases();
  RestoredCluster cluster(read.value_or(Catalog()));
  Result<RestoredNode> restored =
      rebuild_chosen(reader, point, cluster.databases(), node, true,
                     std::bind_front(&RestoredCluster::adopt, &cluster));
  if (!restored) return restored;
  if (auto begun = cluster.begin(node, point.index); !begun) return fail(begun);
  restored->cluster_id = cluster.id();
  restored->revocations = revocations;
  if (!read) {
    restored->damage =
        "The backup has no catalog for that point. The users and settings are those "
        "that main has stored, and may lack the latest changes.";
  }
  return restored;
}

Result<RestoredNode> with_restore_advice(Result<RestoredNode> restored, const RestoreLosses& losses,
                                         const std::string& option) {
  if (restored || (!losses.has_log && losses.databases.empty())) return restored;
  std::string& message = restored.error().message;
  if (losses.log_end != 0)
    message +=
        " " + option + " " + std::to_string(losses.log_end) + " restores what came before it.";
  message +=
      " If the cluster still exists, restart its leader to get a new snapshot, or wait for its "
      "restore check.";
  return restored;
}

// Restores into a new folder, and removes it again with what `restore` has left there.
Result<RestoredNode> restore_in(
    const fs::path& folder, const std::function<Result<RestoredNode>(const NodeConfig&)>& restore) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error)
    return fail(ErrorCode::io_error,
                "Cannot create " + folder.string() + ": " + error.message() + ".");
  Result<RestoredNode> restored = restore(restored_node_in(folder));
  // SQLite often reports no more than an I/O error.
  if (!restored && is_database_failure(restored.error().code) &&
      (restored.error().code == ErrorCode::disk_full ||
       fs::space(folder, error).available < SpaceReserve::kPlentyBytes)) {
    restored.error().message += " The disk of " + directory_of(folder).string() +
                                " is nearly full. Free some space, or use another disk.";
  }
  fs::remove_all(folder, error);
  return restored;
}

// The log comes first, because a directory does not replace that of another restore. The database
// comes last, because it tells that the restore has succeeded.
Result<void> move_files(const NodeConfig& from, const NodeConfig& to) {
  // A restore takes long, and a program may have opened the path meanwhile.
  if (auto vacant = check_vacant(to); !vacant) return vacant;
  std::error_code error;
  if (fs::exists(from.log)) fs::rename(from.log, to.log, error);
  for (const auto path_of : {databases_directory_of, catalog_file_of}) {
    if (!error && fs::exists(path_of(from))) fs::rename(path_of(from), path_of(to), error);
  }
  for (const char* suffix : std::views::reverse(kDatabaseSuffixes)) {
    if (!error && fs::exists(from.database + suffix))
      fs::rename(from.database + suffix, to.database + suffix, error);
  }
  if (!error) return sync_directory(directory_of(to.database));
  return fail(ErrorCode::io_error, "Cannot create " + to.database + ": " + error.message() + ".");
}

}  // namespace

Result<void> check_vacant(const NodeConfig& node) {
  const std::string& database = node.database;
  for (const std::string& file :
       {database, database + "-wal", database + "-journal", database + "-state",
        database + "-state-wal", database + "-state-journal", database + ".quarantined",
        database + ".beginning", node.log, node.log + ".snapshot", node.log + ".recovered",
        catalog_file_of(node).string(), databases_directory_of(node).string()}) {
    if (std::error_code absent; fs::exists(fs::symlink_status(file, absent))) {
      return fail(ErrorCode::precondition_failed,
                  file + " exists. Give a path where there is nothing yet.");
    }
  }
  return {};
}

Result<RestoredNode> restore_node(BackupStore& store, const BackupCatalog& catalog,
                                  const BackupMoment& moment, const std::string& database,
                                  const NodeConfig& node, const OnRead& on_read) {
  BackupReader reader(store, catalog, on_read);
  const Result<BackupPoint> point = find_point(reader, moment);
  if (!point) return with_restore_advice(fail(point), reader.losses(), moment.option);
  const fs::path folder = node.database + ".restoring-" + to_text(random_number());
  return restore_in(folder, [&](NodeConfig made) -> Result<RestoredNode> {
    made.id = node.id;
    const Result<RestoredNode> restored =
        database.empty() || database == kMainName
            ? restore_cluster(reader, *point, database.empty(), made)
            : export_database(reader, *point, database, made.database);
    if (!restored) return with_restore_advice(restored, reader.losses(), moment.option);
    const Result<void> moved = move_files(made, node);
    return moved ? restored : fail(moved);
  });
}

Result<RestoredNode> verify_backup(BackupReader& reader, const BackupMoment& moment,
                                   const std::string& database, const std::string& directory) {
  const auto verify = [&](const NodeConfig& made) -> Result<RestoredNode> {
    const Result<BackupPoint> point = find_point(reader, moment);
    if (!point) return fail(point);
    const auto check = [](DatabaseId, ReplicatedEngine& engine) { return engine.check_health(); };
    if (!database.empty()) {
      const Result<DatabaseRecord> record = find_database(reader, point->index, database);
      return record ? rebuild_chosen(reader, *point, {*record}, made, false, check) : fail(record);
    }
    const Result<Catalog> catalog = read_catalog_at(reader, point->index);
    if (!catalog) return fail(catalog);
    return rebuild_chosen(reader, *point, RestoredCluster(*catalog).databases(), made, false,
                          check);
  };
  const fs::path folder = fs::path(directory) / ("quorate-verify-" + to_text(random_number()));
  return with_restore_advice(restore_in(folder, verify), reader.losses(), moment.option);
}

Result<RestoredNode> export_database(BackupReader& reader, const BackupPoint& point,
                                     const std::string& name, const fs::path& target) {
  const Result<DatabaseRecord> record = find_database(reader, point.index, name);
  if (!record) return fail(record);
  const fs::path directory = with_suffix(target, ".rebuilt");
  std::error_code error;
  if (fs::create_directory(directory, error); error) return file_error("create", directory);
  const auto copy = [&](DatabaseId, ReplicatedEngine& engine) -> Result<void> {
    if (auto room = check_room_to_restore(directory, engine.size_bytes()); !room) return room;
    const Result<Position> copied = engine.backup(target);
    return copied ? Result<void>() : fail(copied);
  };
  Result<RestoredNode> restored =
      rebuild_chosen(reader, point, {*record}, restored_node_in(directory), false, copy);
  fs::remove_all(directory, error);
  return restored;
}

}  // namespace quorate
