#include "server/cli/shared_database.hpp"

#include <spdlog/spdlog.h>

#include "server/cluster/shared_cluster.hpp"

namespace quorate {
namespace {

Result<std::size_t> count_database_servers(const ServeConfig& config, const SharedEngine& engine) {
  if (config.database_servers != 0) return config.database_servers;
  if (engine.open_replication == nullptr) return 1;
  const auto view = engine.open_replication({.uri = config.cluster.nodes.front().database});
  if (!view) return fail(view);
  return (*view)->named_servers();
}

}  // namespace

Result<std::unique_ptr<RunningCluster>> open_shared_database(const LoadedConfig& loaded,
                                                             const SharedEngine& engine,
                                                             std::function<bool()> must_stop) {
  const Result<std::size_t> servers = count_database_servers(loaded.config, engine);
  if (!servers) return fail(servers);
  const bool is_given = loaded.given.contains("mode");
  if (!is_given && *servers > 1)
    spdlog::info("the database has {} servers, so --mode is quorum", *servers);
  return SharedCluster::open(loaded.config.cluster, engine,
                             {.has_mode = is_given || *servers > 1,
                              .servers = loaded.config.database_servers,
                              .must_stop = std::move(must_stop)});
}

}  // namespace quorate
