#include "server/cluster/shared_cluster.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace quorate {

Result<std::unique_ptr<SharedCluster>> SharedCluster::open(ClusterConfig config,
                                                           SharedEngine engine,
                                                           const Options& options) {
  const EngineOptions target{.uri = config.nodes.front().database};
  std::shared_ptr<SharedMode> mode;
  if (options.has_mode) {
    if (engine.open_replication == nullptr)
      return fail(ErrorCode::malformed_request, "--engine " + config.engine + " has no --mode.");
    auto view = engine.open_replication(target);
    if (!view) return fail(view);
    mode = std::make_shared<SharedMode>(config.mode, options.servers, std::move(*view));
  }
  const auto keeps_waiting = [must_stop = options.must_stop,
                              told = std::string()](const Error& why) mutable {
    if (std::exchange(told, why.message) != why.message)
      spdlog::warn("waiting for the database: {}", why.message);
    return !must_stop();
  };
  auto database = SharedDatabase::open({.open = [=] { return engine.open(target); },
                                        .limits = config.limits,
                                        .name = config.engine,
                                        .own_tools = engine.own_tools,
                                        .mode = mode,
                                        .keeps_waiting = keeps_waiting});
  if (!database) return fail(database);
  if (engine.find_warnings != nullptr) {
    const auto warnings = engine.find_warnings(target);
    if (!warnings) spdlog::warn("cannot examine the database: {}", warnings.error().message);
    for (const std::string& warning : warnings.value_or(std::vector<std::string>()))
      spdlog::warn("{}", warning);
  }
  if (mode) {
    spdlog::info("mode {}; servers of the database: {}", to_string(config.mode), mode->servers());
    const auto now = SharedMode::Clock::now();
    if (const auto admitted = mode->admit(config.mode, now, now); !admitted)
      spdlog::warn("writes are refused for now: {}", admitted.error().message);
  }
  return std::unique_ptr<SharedCluster>(new SharedCluster(std::move(config), std::move(*database)));
}

void SharedCluster::add_node(NodeId node, std::string, Deadline deadline,
                             Cluster::Callback<std::uint64_t> done) {
  database_->change_member({.member = {.id = std::move(node)}}, {.deadline = deadline},
                           std::move(done));
}

}  // namespace quorate
