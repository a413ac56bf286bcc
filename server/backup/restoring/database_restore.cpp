#include "server/backup/restoring/database_restore.hpp"

#include <utility>
#include <vector>

#include "core/catalog/catalog_file.hpp"
#include "core/catalog/database_meta.hpp"
#include "core/storage/file.hpp"
#include "core/storage/file_log_store.hpp"
#include "core/util/error_reason.hpp"
#include "core/util/random_number.hpp"
#include "server/backup/restoring/database_rebuilder.hpp"
#include "server/cluster/node_databases.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

Entry made_up_entry(Position position, DatabaseId id, EntryKind kind, std::string payload = {}) {
  return {.index = position.index,
          .term = position.term,
          .kind = kind,
          .payload = std::make_shared<const std::string>(std::move(payload)),
          .database = id};
}

// Restores the database with one name, or all if that is empty.
class ChosenDatabases {
 public:
  ChosenDatabases(BackupReader& reader, const BackupPoint& point, std::string name, NodeConfig node)
      : reader_(reader),
        name_(std::move(name)),
        node_(std::move(node)),
        restored_{.index = point.index, .is_after_end = point.is_after_end} {}

  Result<RestoredNode> rebuild(bool keeps_files, const DatabaseRebuilder::OnRebuilt& on_rebuilt) {
    const Result<std::vector<DatabaseRecord>> chosen = choose();
    if (!chosen) return fail(chosen);
    DatabaseRebuilder rebuilder(reader_, restored_.index, node_, keeps_files);
    const auto check = [&](DatabaseId id, ReplicatedEngine& engine) -> Result<void> {
      if (id == kMainDatabase) {
        if (auto equal = compare_main(engine); !equal) return equal;
      }
      Result<void> taken = on_rebuilt(id, engine);
      if (taken && id != kMainDatabase) ++restored_.further_databases;
      return taken;
    };
    Result<void> rebuilt = rebuilder.rebuild(*chosen, check);
    if (!rebuilt && is_lost(rebuilt.error()) && chosen->size() > 1)
      rebuilt.error().message += " --database restores one database at a time.";
    if (!rebuilt) return fail(rebuilt);
    restored_.damage = rebuilder.damage();
    return restored_;
  }

  Result<RestoredNode> make_node() {
    restored_.cluster_id = to_text(random_number());
    Result<RestoredNode> restored = rebuild(true, [this](DatabaseId id, ReplicatedEngine& engine) {
      return id == kMainDatabase ? adopt_main(engine) : adopt(id, engine);
    });
    if (!restored) return restored;
    if (auto begun = begin_restored_cluster(node_, restored_.cluster_id); !begun)
      return fail(begun);
    if (auto written = write_catalog(); !written) return fail(written);
    return restored;
  }

 private:
  Result<std::vector<DatabaseRecord>> choose() {
    const DatabaseRecord main{.info = {.name = std::string(kMainName)}};
    if (name_ == kMainName) return std::vector{main};
    Result<Catalog> read = read_catalog_at(reader_, restored_.index);
    if (!read) return fail(read);
    catalog_ = std::move(*read);
    if (!name_.empty()) {
      if (const DatabaseRecord* record = catalog_.find(name_)) return std::vector{*record};
      return fail(ErrorCode::not_found, ErrorReason::unknown_database,
                  "There was no database " + name_ + " at that point, which is index " +
                      std::to_string(restored_.index) +
                      ". `quorate backup list` shows when each was created and deleted.");
    }
    std::vector chosen{main};
    std::vector<DatabaseId> unnamed;
    for (const auto& [id, record] : catalog_.records())
      record.info.name.empty() ? unnamed.push_back(id) : chosen.push_back(record);
    // These were still being filled, so no client has used them.
    for (const DatabaseId id : unnamed) {
      const std::string drop = encode(CatalogChange{.kind = CatalogChange::Kind::drop, .id = id});
      if (auto dropped = catalog_.apply(made_up_entry({}, id, EntryKind::catalog, drop)); !dropped)
        return fail(dropped);
    }
    return chosen;
  }

  Result<void> compare_main(const ReplicatedEngine& engine) {
    restored_.digest = digest_at(reader_.files(), restored_.index);
    for (const BackupSnapshot& snapshot : reader_.files().snapshots) {
      if (snapshot.index == restored_.index) restored_.digest = snapshot.digest;
    }
    if (!restored_.digest || *restored_.digest == engine.get_digest()) return {};
    return fail(ErrorCode::corrupt,
                "What was restored differs from what the cluster had at index " +
                    std::to_string(restored_.index) + ".");
  }

  // The new log begins at the position of `main`, which must come after all others. Its term is the
  // latest, because each term begins with an entry of `main`.
  Result<void> adopt_main(ReplicatedEngine& engine) {
    end_ = {.index = restored_.index, .term = engine.get_version().term};
    if (engine.get_version().index < end_.index) {
      if (auto moved = engine.commit_at(end_); !moved) return moved;
    }
    const auto durable = engine.flush();
    return durable ? Result<void>() : fail(durable);
  }

  Result<void> adopt(DatabaseId id, ReplicatedEngine& engine) {
    if (auto durable = engine.flush(); !durable) return fail(durable);
    auto meta = engine.read_meta();
    if (!meta) return fail(meta);
    ClusterMeta next = std::move(*meta).value();
    next.cluster_id = identity_of_database(restored_.cluster_id, id);
    if (auto written = engine.write_meta(next); !written) return written;
    return catalog_.apply(made_up_entry(next.applied, id, EntryKind::noop));
  }

  Result<void> write_catalog() {
    const auto log = FileLogStore::open(node_.log);
    if (!log) return fail(log);
    const auto stored = (*log)->load();
    if (!stored) return fail(stored);
    if (!stored->membership.has_databases) return {};
    if (auto moved = catalog_.apply(made_up_entry(end_, kMainDatabase, EntryKind::noop)); !moved)
      return moved;
    return write_catalog_file(
        system_disk(), catalog_file_of(node_),
        {.cluster_id = restored_.cluster_id, .instance = stored->instance, .catalog = catalog_});
  }

  BackupReader& reader_;
  const std::string name_;
  const NodeConfig node_;
  RestoredNode restored_;
  Catalog catalog_ = Catalog();
  Position end_;
};

}  // namespace

Result<RestoredNode> restore_databases(BackupReader& reader, const BackupMoment& moment,
                                       const std::string& name, const NodeConfig& node) {
  const Result<BackupPoint> point = find_point(reader, moment, name == kMainName);
  if (!point) return fail(point);
  if (!name.empty() && name != kMainName)
    return export_database(reader, *point, name, node.database);
  return ChosenDatabases(reader, *point, name, node).make_node();
}

Result<RestoredNode> verify_databases(BackupReader& reader, const BackupMoment& moment,
                                      const std::string& name, const NodeConfig& node) {
  const Result<BackupPoint> point = find_point(reader, moment, name == kMainName);
  if (!point) return fail(point);
  return ChosenDatabases(reader, *point, name, node)
      .rebuild(false, [](DatabaseId, ReplicatedEngine& engine) { return engine.check_health(); });
}

Result<RestoredNode> export_database(BackupReader& reader, const BackupPoint& point,
                                     const std::string& name, const fs::path& target) {
  const fs::path directory = with_suffix(target, ".rebuilt");
  std::error_code error;
  if (fs::create_directory(directory, error); error) return file_error("create", directory);
  const auto copy = [&](DatabaseId, ReplicatedEngine& engine) -> Result<void> {
    if (auto room = check_room_to_restore(directory, engine.size_bytes()); !room) return room;
    const Result<Position> copied = engine.backup(target);
    return copied ? Result<void>() : fail(copied);
  };
  Result<RestoredNode> restored =
      ChosenDatabases(reader, point, name, restored_node_in(directory)).rebuild(false, copy);
  fs::remove_all(directory, error);
  return restored;
}

}  // namespace quorate
