#include "server/app/planned_stop.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <future>
#include <thread>
#include <tuple>

#include "server/api/active_transactions.hpp"
#include "server/api/server_process.hpp"
#include "server/cluster/running_cluster.hpp"

namespace quorate {
namespace {

// The preferred leader comes first, because it would take leadership anyway.
std::vector<NodeStatus> successors(ClusterStatus status) {
  std::erase_if(status.nodes, [](const NodeStatus& node) {
    return node.role != "follower" || node.state != "running";
  });
  std::ranges::sort(status.nodes, std::greater(), [](const NodeStatus& node) {
    return std::tuple(node.preferred_leader, node.applied_index);
  });
  return std::move(status.nodes);
}

void transfer_leadership_away(Cluster& cluster, const NodeId& own, Deadline deadline) {
  for (const NodeStatus& successor : successors(cluster.known_status())) {
    if (cluster.known_status().leader != own) return;
    std::promise<Result<std::uint64_t>> promise;
    std::future<Result<std::uint64_t>> future = promise.get_future();
    cluster.transfer_leadership(successor.id, {.deadline = deadline},
                                [promise = std::move(promise)](auto result) mutable {
                                  promise.set_value(std::move(result));
                                });
    if (future.wait_until(deadline) != std::future_status::ready) return;
    const Result<std::uint64_t> result = future.get();
    if (result) return spdlog::info("transferred leadership to node {}", successor.id);
    spdlog::warn("cannot transfer leadership: {}", result.error().message);
  }
}

}  // namespace

void drain_process(ServerProcess& process, RunningCluster& running,
                   ActiveTransactions& transactions, std::chrono::milliseconds delay,
                   Deadline deadline) {
  process.draining = true;
  running.announce_stop();
  if (delay.count() != 0) spdlog::info("serving for another {} ms", delay.count());
  std::this_thread::sleep_for(delay);
  transactions.wait_for_present(deadline);
  if (const NodeId& own = running.config().member.id; !own.empty())
    transfer_leadership_away(process.cluster, own, deadline);
}

}  // namespace quorate
