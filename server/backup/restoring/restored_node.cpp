#include "server/backup/restoring/restored_node.hpp"

#include <utility>

#include "base/util/random_number.hpp"
#include "core/catalog/catalog_file.hpp"
#include "core/catalog/database_meta.hpp"
#include "core/catalog/state_in_main.hpp"
#include "core/storage/file_log_store.hpp"
#include "server/backup/format/manifest_content.hpp"
#include "server/cluster/node_databases.hpp"

namespace quorate {
namespace {

Entry made_up_entry(Position position, DatabaseId id, EntryKind kind, std::string payload = {}) {
  return {.index = position.index,
          .term = position.term,
          .kind = kind,
          .payload = std::make_shared<const std::string>(std::move(payload)),
          .database = id};
}

Result<ClusterMeta> read_flushed_meta(ReplicatedEngine& engine) {
  if (auto durable = engine.flush(); !durable) return fail(durable);
  auto meta = engine.read_meta();
  if (!meta) return fail(meta);
  if (!*meta) return fail(ErrorCode::corrupt, "The snapshot belongs to no cluster.");
  return std::move(**meta);
}

}  // namespace

NodeConfig restored_node_in(const std::filesystem::path& directory) {
  return {.id = "n1",
          .preferred_leader = true,
          .database = directory / "data.db",
          .log = directory / "data.db-log"};
}

// Databases without a name were still being filled, so no client has used them.
RestoredCluster::RestoredCluster(Catalog catalog)
    : id_(to_text(random_number())), catalog_(std::move(catalog)) {
  for (const DatabaseRecord& record : databases()) {
    if (!record.info.name.empty()) continue;
    const CatalogChange drop{.kind = CatalogChange::Kind::drop, .id = record.info.id};
    [[maybe_unused]] const Result<void> dropped =
        catalog_.apply(made_up_entry({}, drop.id, EntryKind::catalog, encode(drop)));
  }
}

std::vector<DatabaseRecord> RestoredCluster::databases() const {
  std::vector<DatabaseRecord> all;
  for (const auto& [id, record] : all_databases(catalog_)) all.push_back(record);
  return all;
}

Result<void> RestoredCluster::adopt(DatabaseId id, ReplicatedEngine& engine) {
  Result<ClusterMeta> meta = read_flushed_meta(engine);
  if (!meta) return fail(meta);
  meta->cluster_id = identity_of_database(id_, id);
  if (auto written = engine.write_meta(*meta); !written) return written;
  return catalog_.apply(made_up_entry(meta->applied, id, EntryKind::noop));
}

// The new log begins at the position of `main`, which must come after all others. Its term is the
// latest, because each term begins with an entry of `main`.
Result<void> RestoredCluster::begin(const NodeConfig& node, Index index) {
  const Result<OpenedDatabase> main = open_node_databases("sqlite", node)->open(kMainDatabase);
  if (!main) return fail(main);
  ReplicatedEngine& engine = *main->engine;
  const Position end{.index = index, .term = engine.get_version().term};
  if (engine.get_version().index < index) {
    if (auto moved = engine.commit_at(end); !moved) return moved;
  }
  Result<ClusterMeta> meta = read_flushed_meta(engine);
  if (!meta) return fail(meta);
  if (auto adopted = adopt_state_of_main(catalog_, *meta); !adopted) return adopted;
  const auto log = FileLogStore::open(node.log);
  if (!log) return fail(log);
  const auto stored = (*log)->load();
  if (!stored) return fail(stored);
  meta->cluster_id = id_;
  meta->role = "master";
  meta->membership = catalog_.cluster().membership;
  meta->membership.members = {
      {.id = node.id, .instance = stored->instance, .preferred = true, .peer = {}}};
  catalog_.begin_cluster(meta->membership);
  meta->membership = catalog_.cluster().membership;
  Result<void> done = engine.write_meta(*meta);
  if (done) done = (*log)->set_identity({.cluster_id = id_, .node = node.id});
  if (done) done = (*log)->install(end, meta->membership);
  if (done) done = (*log)->write({.hard_state = HardState{.term = end.term, .voted_for = {}}});
  if (done) done = catalog_.apply(made_up_entry(end, kMainDatabase, EntryKind::noop));
  if (!done) return done;
  return write_catalog_file(system_disk(), catalog_file_of(node),
                            {.cluster_id = id_, .instance = stored->instance, .catalog = catalog_});
}

}  // namespace quorate
