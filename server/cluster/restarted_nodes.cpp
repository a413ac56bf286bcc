// Handles nodes of this process that went down on their own or have lost their files: they are
// reopened, repaired, or rejoin the cluster.
#include <spdlog/spdlog.h>

#include <algorithm>
#include <tuple>

#include "base/util/backoff.hpp"
#include "server/cluster/local_nodes_impl.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kAtOnce{0};
constexpr std::chrono::milliseconds kJoinRetry{500};
constexpr std::chrono::seconds kJoinTimeout{5};

}  // namespace

// Handles a node that has gone down on its own.
void LocalNodes::Impl::replace(const NodeId& id, NodeState state, const Error& why) {
  switch (state) {
    case NodeState::installing:
      spdlog::info("{}", why.message);
      stop_node(id, "installing", why.message);
      remove_quarantine_marker(node_config(id));
      return try_again(id, kAtOnce);
    case NodeState::quarantined:
      if (is_stuck(id, why.message)) return give_up(id, why.message);
      spdlog::error("node {} is quarantined and will be repaired from another: {}", id,
                    why.message);
      if (auto marked = write_quarantine_marker(node_config(id), why.message); !marked)
        spdlog::error("{}", marked.error().message);
      stop_node(id, "quarantined", why.message);
      return try_again(id, kAtOnce);
    case NodeState::removed:
      spdlog::warn("{} To let it join again, stop this process and delete the node's files.",
                   why.message);
      return stop_node(id, "removed", why.message);
    default:
      spdlog::error("node {} is down: {}", id, why.message);
      stop_node(id, "failed", why.message);
      return try_again(id, config.timing.restart_delay);
  }
}

// Returns whether repairing the node has led to the same failure again, without any progress in
// between.
bool LocalNodes::Impl::is_stuck(const std::string& id, const std::string& why) {
  const std::lock_guard lock(mutex);
  const auto found = runtimes.find(id);
  if (found == runtimes.end()) return false;
  const Failure failure{.applied = found->second.node->applied_index(), .why = why};
  return std::exchange(last_quarantine[id], failure) == failure;
}

void LocalNodes::Impl::give_up(const std::string& id, const std::string& why) {
  const std::string detail =
      why +
      " It was repaired, and failed again in the same way. It stays down "
      "until this process is started again. If no node can apply an entry, `quorate recover "
      "--without-log` continues without it and those after it.";
  spdlog::error("node {} stops: {}", id, detail);
  write_quarantine_marker(node_config(id), why);
  stop_node(id, "failed", detail);
}

// All nodes that could campaign have just been started here, so there is no need to wait for an
// election timeout. The node with the latest log, for which all others would vote, campaigns now.
// The preferred leader always campaigns when it starts.
void LocalNodes::Impl::elect_at_once() {
  const auto rank = [this](const auto& each) {
    const auto& [id, runtime] = each;
    return std::tuple(runtime.last_log.term, runtime.last_log.index,
                      node_config(id).preferred_leader);
  };
  const auto latest = std::ranges::max_element(runtimes, {}, rank);
  if (latest != runtimes.end() && latest->second.node) latest->second.node->campaign();
}

void LocalNodes::Impl::try_again(const std::string& id, std::chrono::milliseconds delay) {
  executor.post_at(executor.now_us() + to_us(delay), [this, id, delay] {
    const std::lock_guard lock(mutex);
    if (runtimes.contains(id) || without_log.contains(id)) return;
    const auto opened = open_node(id);
    if (opened) {
      runtimes.at(id).start();
      return spdlog::info("node {} is up again", id);
    }
    if (opened.error().code == ErrorCode::shutting_down) return;
    if (opened.error().code == ErrorCode::not_found && has_whole_cluster()) return join_once(id);
    spdlog::warn("node {} stays down: {}", id, opened.error().message);
    coordinator->detach(id, state_of(opened.error().code), opened.error().message);
    const Backoff<> backoff{.first = config.timing.restart_delay,
                            .longest = config.timing.max_restart_delay};
    try_again(id, backoff.after(delay));
  });
}

Result<void> LocalNodes::Impl::start_node(const std::string& id) {
  const std::lock_guard lock(mutex);
  auto opened = open_node(id);
  if (opened) runtimes.at(id).start();
  return opened;
}

void LocalNodes::Impl::join_once(const std::string& id) {
  if (joining.insert(id).second) executor.post([this, id] { join(id); });
}

void LocalNodes::Impl::join_later(const std::string& id) {
  executor.post_at(executor.now_us() + to_us(kJoinRetry), [this, id] { join(id); });
}

// Makes a node a member, identified by the instance of its files, and then starts it.
void LocalNodes::Impl::join(const std::string& id) {
  const NodeConfig& node = node_config(id);
  const auto give_up = [&](const Error& error) {
    if (error.code == ErrorCode::shutting_down) return;
    spdlog::warn("node {} cannot join: {}", id, error.message);
    join_later(id);
  };
  auto files = open_node_files(config.engine, node);
  if (!files) return give_up(files.error());
  const Member self{.id = id,
                    .instance = files->stored.instance,
                    .witness = node.witness,
                    .voter = false,
                    .preferred = node.preferred_leader};
  const auto membership = committed_membership();
  const Member* present = membership ? membership->find(id) : nullptr;
  const bool is_member = present != nullptr && present->instance == self.instance;
  if (!is_member && !files->belongs_to_cluster()) {
    return coordinator->change_member({.member = self},
                                      {.deadline = std::chrono::steady_clock::now() + kJoinTimeout},
                                      [this, id](const Result<std::uint64_t>&) { join_later(id); });
  }
  Result<void> begun;
  if (!files->belongs_to_cluster())
    begun = initialize_node_files(
        node, *files, {.cluster_id = config.cluster_id, .mode = mode(), .membership = *membership},
        {});
  // Closes the files.
  *files = {};
  if (begun) begun = start_node(id);
  if (!begun) return give_up(begun.error());
  spdlog::info("node {} has joined", id);
  const std::lock_guard lock(mutex);
  joining.erase(id);
}

std::optional<Membership> LocalNodes::Impl::committed_membership() {
  const std::lock_guard lock(mutex);
  for (const auto& [id, runtime] : runtimes) {
    const auto view =
        runtime.node ? runtime.node->consensus_view() : runtime.witness->consensus_view();
    if (view.membership != nullptr && view.membership_index <= view.commit) return *view.membership;
  }
  return std::nullopt;
}

ConsistencyMode LocalNodes::Impl::mode() {
  const std::lock_guard lock(mutex);
  for (const auto& [id, runtime] : runtimes) {
    if (runtime.node) return runtime.node->mode();
  }
  return config.mode;
}

}  // namespace quorate
