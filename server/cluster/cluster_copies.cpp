// Keeps a copy of a member's files from taking its place in the cluster.
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>

#include "base/util/waiting.hpp"
#include "config/setting_values.hpp"
#include "server/cluster/cluster_member_impl.hpp"
#include "server/cluster/copy_check.hpp"
#include "server/peer/peer_probe.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kMoveLookPause{250};
// Longer than the nodes of a cluster take to start one after another.
constexpr std::chrono::seconds kMoveTime{3};

// Whether this member is down, and so few others are that they could not form a cluster of copies.
bool is_missed_by_its_cluster(const NodeId& id, const Membership& stored) {
  std::size_t silent = 0;
  for (const Member& member : stored.members) {
    const bool listens = is_listening_at(member.peer);
    if (member.id == id && listens) return false;
    if (member.voter && !listens) ++silent;
  }
  return silent < stored.majority();
}

}  // namespace

Result<void> ClusterMember::Impl::check_for_original(const ClusterConfig& config,
                                                     const PeerOptions& options,
                                                     const Membership& stored) {
  const NodeConfig& node = config.nodes.front();
  const std::string listening = address_text(options.host, options.port);
  const std::string& advertised = options.self.peer_address;
  record = read_peer_record(node);
  branch = BranchChoice(config.member, advertised.empty() ? listening : advertised, stored, record);
  if (branch.is_apart()) {
    spdlog::warn(
        "node {} has moved, and its command line names no address that it knows, so it looks only "
        "for the peers named there; if its cluster has stayed, name a member with --join",
        id);
    // The first node of a cluster that has grown names only itself, whether it has moved or not.
    if (!record.is_copy && config.member.join.empty() && config.member.initial.size() == 1) {
      move_watch = std::jthread(
          [this, stored](const std::stop_token& stop) { watch_for_move(stop, stored); });
    }
    return {};
  }
  return check_is_no_copy(node, options, stored, record);
}

void ClusterMember::Impl::watch_for_move(const std::stop_token& stop, const Membership& stored) {
  auto missed_since = std::chrono::steady_clock::now();
  while (!stop.stop_requested()) {
    const bool is_missed = is_missed_by_its_cluster(id, stored);
    const auto now = std::chrono::steady_clock::now();
    if (!is_missed) missed_since = now;
    {
      const std::lock_guard lock(mutex);
      if (!branch.is_apart()) return;
      if (now - missed_since >= kMoveTime) {
        spdlog::info("node {} rejoins its cluster, which runs without it", id);
        return branch.note_moved();
      }
    }
    sleep_unless_stopped(stop, kMoveLookPause);
  }
}

void ClusterMember::Impl::choose_branch_if_led() {
  if (const std::lock_guard lock(mutex); !belongs || branch.possible().is_one()) return;
  const NodeId leader = nodes->coordinator().known_status().leader;
  const std::lock_guard lock(mutex);
  if (leader == id || peers.contains(leader)) branch.choose();
}

void ClusterMember::Impl::update_branch() {
  choose_branch_if_led();
  std::unique_lock lock(mutex);
  is_apart = branch.is_apart();
  const Branches now = branch.possible();
  lock.unlock();
  const bool has_changed = std::exchange(self.branches, now) != now;
  if (has_changed) endpoint->set_hello(self);
  if (!belongs || !now.is_one() || (!has_changed && ticks % kTicksPerRequest != 1)) return;
  const PeerRecord wanted{.branch = now.oldest, .named = named_addresses(nodes->config().member)};
  if (wanted == record) return;
  const Result<void> written = write_peer_record(nodes->config().nodes.front(), wanted);
  if (written) {
    record = wanted;
  } else if (std::exchange(last_failure, written.error().message) != written.error().message) {
    spdlog::warn("node {}: {}", id, last_failure);
  }
}

}  // namespace quorate
