#include "server/door/sql/sql_log_upgrade.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <filesystem>
#include <list>
#include <thread>
#include <vector>

#include "core/storage/log_rescue.hpp"
#include "core/wire/memory_transport.hpp"
#include "server/cluster/member_endpoint.hpp"
#include "server/door/sql/former_node.hpp"
#include "server/door/log_agreement.hpp"
#include "server/peer/peer_endpoint.hpp"

namespace quorate::door {
namespace {

using Clock = std::chrono::steady_clock;
using StopCheck = std::function<bool()>;

constexpr std::chrono::minutes kMaxWait{10};
constexpr std::chrono::milliseconds kPause{5};
constexpr std::chrono::seconds kFirstReminder{3};
constexpr std::chrono::seconds kReminder{30};
// A leader stays for so many heartbeats, which tell the followers what is committed.
constexpr int kLastHeartbeats = 3;

Result<void> wait_until(const std::function<Result<bool>()>& is_done,
                        const StopCheck& is_stopping) {
  constexpr const char* kNeeded =
      "the upgrade from Quorate 0.1 needs a majority of the nodes: stop all of them, and start "
      "them with this version";
  const Clock::time_point start = Clock::now();
  Clock::time_point reminder = start + kFirstReminder;
  while (true) {
    const Result<bool> done = is_done();
    if (!done) return fail(done);
    if (*done) return {};
    if (is_stopping())
      return fail(ErrorCode::shutting_down, "stopped; the upgrade continues at the next start");
    if (Clock::now() > start + kMaxWait) return fail(ErrorCode::no_leader, kNeeded);
    if (Clock::now() > reminder) {
      spdlog::warn("waiting: {}", kNeeded);
      reminder += kReminder;
    }
    std::this_thread::sleep_for(kPause);
  }
}

// Takes the nodes through the agreement and converts them. `voters` are the logs of further nodes
// in this process.
Result<void> agree_and_finish(const ClusterConfig& config, std::vector<FormerNode>& nodes,
                              const std::vector<std::unique_ptr<FileLogStore>>& voters,
                              LocalTransport& transport, const StopCheck& is_stopping) {
  std::list<LogAgreement> agreements;
  const auto add = [&](FileLogStore& log, std::optional<Position> applied) {
    agreements.emplace_back(LogAgreement::Options{.id = log.identity().node,
                                                  .config = config,
                                                  .log = log,
                                                  .transport = transport,
                                                  .applied = applied});
  };
  for (FormerNode& node : nodes) add(node.log(), node.applied());
  for (const auto& log : voters) add(*log, std::nullopt);
  const auto are_agreed = [&]() -> Result<bool> {
    bool all = true;
    for (LogAgreement& agreement : agreements) {
      const Result<bool> is_agreed = agreement.advance();
      if (!is_agreed) return is_agreed;
      all = all && *is_agreed;
    }
    return all;
  };
  if (auto agreed = wait_until(are_agreed, is_stopping); !agreed) return agreed;
  std::vector<std::optional<Index>> lasts;
  for (const LogAgreement& agreement : agreements) lasts.push_back(agreement.last_to_apply());
  std::this_thread::sleep_for(kLastHeartbeats * config.timing.heartbeat);
  agreements.clear();
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (auto finished = nodes[i].finish(lasts[i]); !finished) return finished;
  }
  return {};
}

// Returns the nodes that have a log of this cluster but no database of 0.1: it is lost, or has been
// upgraded already.
Result<std::vector<NodeConfig>> other_members(const ClusterConfig& config,
                                              const std::vector<FormerNode>& nodes) {
  std::vector<NodeConfig> members;
  const std::string& cluster_id = nodes.front().meta().cluster_id;
  for (const NodeConfig& node : config.nodes) {
    const auto is_same = [&](const FormerNode& former) { return former.config().id == node.id; };
    if (std::ranges::any_of(nodes, is_same) || !std::filesystem::exists(node.log)) continue;
    const auto log = rescue_log(node.log, std::numeric_limits<Index>::max() - 1);
    // Opening the node reports what is wrong with its log.
    if (!log || !log->damage.empty() || log->owner.identity.cluster_id.empty()) continue;
    const LogIdentity& owner = log->owner.identity;
    if (owner.cluster_id != cluster_id || owner.node != node.id) {
      return fail(ErrorCode::identity_mismatch,
                  node.log + " belongs to node " + owner.node + " of cluster " + owner.cluster_id +
                      ", not to node " + node.id + " of cluster " + cluster_id + ".");
    }
    members.push_back(node);
  }
  return members;
}

Result<void> upgrade_embedded(const ClusterConfig& config, std::vector<FormerNode>& nodes,
                              const StopCheck& is_stopping) {
  const auto others = other_members(config, nodes);
  if (!others) return fail(others);
  const auto applied = [](const FormerNode& node) { return node.meta().applied.index; };
  const Membership& membership = std::ranges::max_element(nodes, {}, applied)->meta().membership;
  if (nodes.size() + others->size() < membership.majority()) {
    return fail(ErrorCode::corrupt,
                "the upgrade from Quorate 0.1 needs the logs of a majority of the " +
                    std::to_string(membership.voters()) +
                    " nodes. Nothing was changed. Bring back the missing files, or start 0.1 "
                    "again until all nodes run.");
  }
  std::vector<std::unique_ptr<FileLogStore>> voters;
  for (const NodeConfig& node : *others) {
    auto log = FileLogStore::open(node.log);
    if (!log) return fail(log);
    voters.push_back(std::move(*log));
  }
  for (FormerNode& node : nodes) {
    if (auto opened = node.open_log(); !opened) return opened;
  }
  MemoryTransport transport;
  return agree_and_finish(config, nodes, voters, transport, is_stopping);
}

// The endpoint itself refuses the nodes of other clusters, and those of 0.1.
struct MemberWatch final : PeerObserver {
  Result<void> admit(const PeerHello&) override { return {}; }
  void on_connected(const PeerHello& hello) override {
    if (!hello.cluster_id.empty()) has_met_member = true;
  }
  void on_disconnected(const NodeId&) override {}

  std::atomic<bool> has_met_member = false;
};

Result<void> upgrade_member(const ClusterConfig& config, std::vector<FormerNode>& nodes,
                            const StopCheck& is_stopping) {
  FormerNode& node = nodes.front();
  const Membership& membership = node.meta().membership;
  auto options = member_peer_options(config, node.meta().cluster_id, node.instance());
  if (!options) return fail(options);
  for (const Member& member : membership.members) {
    if (!member.peer.empty()) options->addresses.try_emplace(member.id, member.peer);
  }
  MemberWatch watch;
  const auto endpoint = PeerEndpoint::start(std::move(*options), watch);
  if (!endpoint) return fail(endpoint);
  for (const std::string& address : config.member.join) (*endpoint)->dial(address);
  // As long as the other nodes run 0.1, this one can return to it.
  const bool is_alone = membership.voters() == 1 && membership.has_voter(node.config().id);
  const auto has_company = [&] { return is_alone || watch.has_met_member; };
  if (auto met = wait_until(has_company, is_stopping); !met) return met;
  if (auto opened = node.open_log(); !opened) return opened;
  return agree_and_finish(config, nodes, {}, **endpoint, is_stopping);
}

}  // namespace

Result<void> upgrade_sql_logs(const ClusterConfig& config, const StopCheck& is_stopping) {
  if (config.engine != "sqlite") return {};
  std::vector<FormerNode> nodes;
  std::string cluster_id = config.cluster_id;
  for (const NodeConfig& node : config.nodes) {
    if (!is_former_database(node)) continue;
    spdlog::info("node {} has the files of Quorate 0.1, and checks them", node.id);
    auto former = FormerNode::check(node, cluster_id);
    if (!former) return fail(former);
    cluster_id = former->meta().cluster_id;
    nodes.push_back(std::move(*former));
  }
  if (nodes.empty()) return {};
  return config.member.id.empty() ? upgrade_embedded(config, nodes, is_stopping)
                                  : upgrade_member(config, nodes, is_stopping);
}

}  // namespace quorate::door
