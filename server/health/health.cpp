#include "server/health/health.hpp"

#include <chrono>
#include <set>
#include <utility>

#include "base/util/error_reason.hpp"
#include "server/health/cluster_verdicts.hpp"
#include "server/http/await_result.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kHealthTime{1};

HealthReason reason_of_unreadiness(const Error& error) {
  if (error.reason == ErrorReason::database_not_open) return HealthReason::node_unavailable;
  switch (error.code) {
    case ErrorCode::shutting_down: return HealthReason::stopping;
    case ErrorCode::no_leader: return HealthReason::no_leader;
    default: return HealthReason::node_unavailable;
  }
}

// The read describes a table, because a statement would count in the metrics as a client's.
boost::asio::awaitable<Verdict> judge_reads_until(JudgedProcess process, Deadline deadline) {
  if (process.draining)
    co_return Verdict{.reason = HealthReason::stopping, .detail = "This server is shutting down."};
  if (const Result<void> ready = process.cluster.check_ready(); !ready) {
    co_return Verdict{.reason = reason_of_unreadiness(ready.error()),
                      .detail = ready.error().message};
  }
  const Query schema{.kind = QueryKind::schema, .sql = "_cluster_meta", .deadline = deadline};
  const Result<QueryResponse> read =
      co_await await_call(process.main, &Database::query, schema, {.deadline = deadline});
  if (read && std::chrono::steady_clock::now() <= deadline) co_return Verdict();
  const ErrorCode code = read ? ErrorCode::deadline_exceeded : read.error().code;
  const bool lacks_leader = code == ErrorCode::no_leader || code == ErrorCode::leadership_lost;
  co_return Verdict{.reason = lacks_leader ? HealthReason::leader_silent : HealthReason::behind,
                    .detail = lacks_leader
                                  ? "No leader has confirmed a read within a second."
                                  : "A linearizable read did not succeed within a second." +
                                        (read ? "" : " " + read.error().message)};
}

}  // namespace

boost::asio::awaitable<Verdict> judge_reads(JudgedProcess process) {
  return judge_reads_until(process, std::chrono::steady_clock::now() + kHealthTime);
}

boost::asio::awaitable<Health> judge_health(JudgedProcess process, RequestContext context) {
  const Deadline deadline = std::chrono::steady_clock::now() + kHealthTime;
  auto start = [&process, &context, deadline](Cluster::Callback<ClusterStatus> done) {
    process.cluster.status({.deadline = deadline, .context = context}, std::move(done));
  };
  Result<ClusterStatus> status = co_await await_result<ClusterStatus>(deadline, std::move(start));
  Health health{.cluster = status ? std::move(*status) : process.cluster.known_status()};
  health.can_read = co_await judge_reads_until(process, deadline);

  const ClusterConfig& config = process.running.config();
  const CommitRules rules{.is_shared = process.is_shared, .degrades = config.dual_write_degrade};
  std::set<std::string> own;
  for (const NodeConfig& node : config.nodes) own.insert(node.id);
  health.can_commit = can_commit(health.cluster, rules);
  // A leader's view of its followers is a second old, but this has just been tried.
  if (health.can_commit.is_ok() && health.can_read.reason == HealthReason::leader_silent)
    health.can_commit = health.can_read;
  health.safe_to_stop = safe_to_stop(health.cluster, rules, own);
  if (rules.is_shared) co_return health;
  for (const NodeStatus& node : health.cluster.nodes)
    health.safe_to_stop_node[node.id] = safe_to_stop(health.cluster, rules, {node.id});
  co_return health;
}

}  // namespace quorate
