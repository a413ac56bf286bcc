#include "server/door/company.hpp"

#include <algorithm>
#include <utility>

#include "config/setting_values.hpp"
#include "core/storage/log_epoch.hpp"
#include "server/cluster/copy_check.hpp"
#include "server/cluster/member_endpoint.hpp"
#include "server/peer/peer_probe.hpp"

namespace quorate::door {
namespace {

// No release before the door has this protocol.
constexpr std::uint8_t kProtocolOfDoor = 23;
// Long enough to connect to every member that runs.
constexpr std::chrono::seconds kShowUpTime{3};

}  // namespace

Result<std::unique_ptr<Company>> Company::open(const ClusterConfig& config, const StoredNode& node,
                                               NodeGate* gate) {
  auto options = member_peer_options(config, node.owner.identity.cluster_id, node.owner.instance);
  if (!options) return fail(options);
  const std::string& advertised = options->self.peer_address;
  PeerRecord record = read_peer_record(node.config);
  const BranchChoice branch(
      config.member, advertised.empty() ? address_text(options->host, options->port) : advertised,
      node.membership, record);
  if (!branch.is_apart()) {
    if (auto own = check_is_no_copy(node.config, *options, node.membership, record); !own)
      return fail(own);
    for (const Member& member : node.membership.members) {
      if (!member.peer.empty()) options->addresses.try_emplace(member.id, member.peer);
    }
  }
  options->self.branches = branch.possible();
  if (gate != nullptr) gate->follow({.membership = node.membership});
  std::unique_ptr<Company> company(new Company(config, node, gate));
  {
    const MutexLock lock(company->mutex_);
    company->branch_ = branch;
    company->met_.insert(node.config.id);
  }
  auto endpoint = PeerEndpoint::start(std::move(*options), *company);
  if (!endpoint) return fail(endpoint);
  company->endpoint_ = std::move(*endpoint);
  for (const std::string& address : config.member.join) company->endpoint_->dial(address);
  return company;
}

// The endpoint itself refuses the nodes of other clusters, and those of releases before 1.0.
Result<void> Company::admit(const PeerHello& hello) {
  if (hello.cluster_id.empty()) {
    return fail(ErrorCode::node_unavailable,
                "Node " + node_.config.id + " is upgrading its files. Retry shortly.");
  }
  if (auto allowed = gate_ == nullptr ? Result<void>() : gate_->admit(hello); !allowed)
    return allowed;
  const MutexLock lock(mutex_);
  if (auto allowed = branch_.admit(node_.config.id, hello); !allowed) return allowed;
  if (hello.formats.newest >= kProtocolOfDoor) return {};
  earlier_ = hello.node;
  return fail(ErrorCode::identity_mismatch,
              "Node " + node_.config.id +
                  " has a release that cannot run in this cluster's format. " +
                  std::string(kWaysToUpgrade));
}

void Company::on_connected(const PeerHello& hello) {
  const MutexLock lock(mutex_);
  met_.insert(hello.node);
  met_.insert(hello.hosted_nodes.begin(), hello.hosted_nodes.end());
}

Result<bool> Company::is_enough() {
  std::size_t voters = 0;
  bool are_all_here = true;
  {
    const MutexLock lock(mutex_);
    if (!earlier_.empty()) {
      return fail(ErrorCode::precondition_failed,
                  "node " + node_.config.id + " has files in an earlier format, and node " +
                      earlier_ + " still runs release 1.0. Nothing was changed. " +
                      std::string(kWaysToUpgrade));
    }
    for (const Member& member : node_.membership.members) {
      if (member.voter && met_.contains(member.id)) ++voters;
      if (member.id != kSharedWitnessId && !met_.contains(member.id)) are_all_here = false;
    }
  }
  if (!are_all_here && std::chrono::steady_clock::now() < start_ + kShowUpTime) return false;
  const std::size_t majority = node_.membership.majority();
  if (voters + 1 == majority) return take_shared_witness();
  return voters >= majority;
}

// A member that listens and has not been met runs an earlier release, and may need the witness.
Result<bool> Company::take_shared_witness() {
  const NodeId id(kSharedWitnessId);
  const std::filesystem::path directory = config_.member.witness_lock;
  const auto runs_earlier = [this](const Member& member) {
    return member.id != node_.config.id && !member.peer.empty() &&
           !endpoint_->is_reachable(member.id) && is_listening_at(member.peer);
  };
  if (directory.empty() || !node_.membership.has_voter(id) || endpoint_->is_reachable(id) ||
      std::ranges::any_of(node_.membership.members, runs_earlier))
    return false;
  auto lock = DirectoryLock::try_take(directory, "node " + node_.config.id);
  if (!lock) return fail(lock);
  if (*lock == nullptr) return false;
  const Result<LogEpoch> epoch = LogEpoch::begin(directory);
  if (!epoch) return fail(epoch);
  auto log = FileLogStore::open(epoch->log());
  if (!log) return fail(log);
  if ((*log)->has_lost_end() || (*log)->identity().cluster_id != node_.owner.identity.cluster_id) {
    return fail(ErrorCode::corrupt, "the upgrade needs the witness or another node, but " +
                                        directory.string() + " has no sound log of this cluster.");
  }
  witness_lock_ = std::move(*lock);
  witness_log_ = std::make_unique<EpochLogStore>(std::move(*log), *epoch);
  return true;
}

}  // namespace quorate::door
