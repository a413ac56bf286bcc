#include "core/coordinator/server_survey.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace quorate {
namespace {

// A pooler without a server does not refuse a query, but lets it wait for minutes.
constexpr std::chrono::seconds kLookPatience{4};
// A standby may have to be asked what it has applied.
constexpr std::chrono::milliseconds kStandbyReportTime{200};

}  // namespace

void ServerSurvey::look() {
  const MutexLock looking(look_mutex_);
  {
    const MutexLock lock(mutex_);
    look_due_ = std::chrono::steady_clock::now() + kLookPatience;
  }
  auto found = pool_.own_session().list_servers();
  pool_.note(pool_.own_session().get_version());
  auto missing =
      found && options_.mode ? options_.mode->find_missing() : std::vector<std::string>();
  const Deadline now = std::chrono::steady_clock::now();
  const Result<void> admitted =
      found && options_.mode
          ? options_.mode->admit(options_.mode->mode(), now, now + kStandbyReportTime)
          : Result<void>();
  const MutexLock lock(mutex_);
  look_due_ = Deadline::max();
  missing_servers_ = std::move(missing);
  shortfall_ = admitted ? "" : admitted.error().message;
  health_ = found ? Result<void>() : fail(found);
  if (found) servers_ = std::move(*found);
  if (!found)
    std::erase_if(servers_, [](const DatabaseServer& server) { return server.is_leader; });
}

ClusterStatus ServerSurvey::status(ConsistencyMode mode) const {
  ClusterStatus status{
      .mode = mode, .term = pool_.term(), .commit_index = pool_.index(), .source = options_.name};
  const MutexLock lock(mutex_);
  for (const DatabaseServer& server : servers_) {
    if (server.is_leader) status.leader = server.name;
    const std::uint64_t index = server.is_leader ? status.commit_index : server.applied_index;
    status.nodes.push_back({.id = server.name,
                            .role = server.is_leader ? "leader" : "follower",
                            .state = server.is_running ? "running" : "catching_up",
                            .detail = server.detail,
                            .engine = options_.name,
                            .engine_version = pool_.own_session().version(),
                            .match_index = index,
                            .applied_index = index,
                            .lag = std::max(status.commit_index, index) - index});
    if (!server.is_leader || shortfall_.empty()) continue;
    std::string& detail = status.nodes.back().detail;
    detail += (detail.empty() ? "" : " ") + ("Writes are refused: " + shortfall_);
    status.write_refusal = {.code = ErrorCode::node_unavailable, .message = shortfall_};
  }
  for (const std::string& name : missing_servers_) {
    // It is listed already if it catches up.
    if (std::ranges::find(status.nodes, name, &NodeStatus::id) != status.nodes.end()) continue;
    status.nodes.push_back({.id = name,
                            .role = "follower",
                            .state = "unreachable",
                            .detail = "It does not follow the leader.",
                            .engine = options_.name});
  }
  return status;
}

Result<void> ServerSurvey::check_ready() const {
  const MutexLock lock(mutex_);
  if (health_ && std::chrono::steady_clock::now() > look_due_)
    return fail(ErrorCode::node_unavailable, "The database, or its pooler, does not answer.");
  return health_;
}

}  // namespace quorate
