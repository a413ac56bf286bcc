#include "server/backup/restoring/restored_node.hpp"

#include <utility>
#include <vector>

#include "core/catalog/catalog_file.hpp"
#include "core/storage/file_log_store.hpp"
#include "engines/registry.hpp"
#include "server/cluster/node_databases.hpp"
#include "server/cluster/recovery.hpp"

namespace quorate {
namespace {

Result<ClusterMeta> read_restored_meta(const NodeConfig& node) {
  auto engine = open_engine("sqlite", {.uri = node.database});
  if (!engine) return fail(engine);
  auto meta = (*engine)->read_meta();
  if (!meta) return fail(meta);
  if (!*meta) return fail(ErrorCode::corrupt, "The snapshot belongs to no cluster.");
  return std::move(**meta);
}

// A cluster that has had further databases needs a catalog, even if only `main` is restored.
Result<void> write_empty_catalog(const NodeConfig& node, const std::string& cluster_id,
                                 Position position) {
  const auto log = FileLogStore::open(node.log);
  if (!log) return fail(log);
  const auto stored = (*log)->load();
  if (!stored) return fail(stored);
  return write_catalog_file(
      system_disk(), catalog_file_of(node),
      {.cluster_id = cluster_id, .instance = stored->instance, .catalog = Catalog(position)});
}

}  // namespace

NodeConfig restored_node_in(const std::filesystem::path& directory) {
  return {.id = "n1",
          .preferred_leader = true,
          .database = directory / "data.db",
          .log = directory / "data.db-log"};
}

Result<void> begin_restored_cluster(const NodeConfig& node, const std::string& cluster_id) {
  Result<ClusterMeta> meta = read_restored_meta(node);
  if (!meta) return fail(meta);
  LocalCopy copy{.node = node, .id = node.id};
  copy.meta = std::move(*meta);
  copy.log.last = copy.meta.applied;
  if (auto begun = begin_recovery(copy, cluster_id, false); !begun) return begun;
  const std::vector<LocalCopy> none;
  const Result<Recovered> finished = finish_recovery(copy, none);
  if (!finished) return fail(finished);
  if (!copy.meta.membership.has_databases) return {};
  return write_empty_catalog(node, cluster_id, copy.meta.applied);
}

}  // namespace quorate
