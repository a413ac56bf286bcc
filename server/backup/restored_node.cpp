#include "server/backup/restored_node.hpp"

#include <utility>
#include <vector>

#include "engines/registry.hpp"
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
  return finished ? Result<void>() : fail(finished);
}

}  // namespace quorate
