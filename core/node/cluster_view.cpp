#include "core/node/cluster_view.hpp"

#include <algorithm>

#include "core/storage/backed_up.hpp"

namespace quorate {
namespace {

std::string state_of(const AppliedReport& report, std::uint64_t lag, bool in_contact,
                     bool keeps_up) {
  if (!in_contact) return "unreachable";
  switch (report.state) {
    case NodeState::running: {
      if (report.lacks_databases && !report.fetches_databases) return "repairing";
      // The detail then tells what keeps it from catching up.
      const bool is_behind = !keeps_up || report.fetches_databases || lag > kCaughtUpLag ||
                             (lag != 0 && !report.detail.empty());
      return is_behind ? "catching_up" : "running";
    }
    case NodeState::repairing: return "repairing";
    case NodeState::installing: return "installing";
    case NodeState::failed: return "failed";
    case NodeState::quarantined: return "quarantined";
    case NodeState::removed: return "removed";
  }
  return "unknown";
}

void add_detail(NodeStatus& node, const std::string& sentence) {
  node.detail += (node.detail.empty() ? "" : " ") + sentence;
}

// Corrects the state of a data node that answers heartbeats, but is about to stop or does no work.
void note_activity(NodeStatus& node, bool is_stopping, std::int64_t silence_us,
                   const Timing& timing) {
  if (node.state == "unreachable") return;
  if (is_stopping) {
    node.state = "stopped";
    add_detail(node, "It is shutting down.");
  } else if (silence_us > 2 * to_us(timing.degrade_after)) {
    if (node.state == "running") node.state = "unreachable";
    add_detail(node, "Its database has not responded for " +
                         std::to_string(silence_us / 1'000'000) + " s.");
  }
}

NodeStatus status_of_member(const Member& member, const NodeView& view, const NodeId& viewer,
                            const Timing& timing) {
  const bool leads = view.leadership.role == Role::leader;
  const bool is_viewer = member.id == viewer;
  NodeStatus node = status_of(member, view.leadership.leader);
  const auto peer = view.peers.find(member.id);
  const auto reported = view.reports.find(member.id);
  const AppliedReport report = is_viewer ? static_cast<const AppliedReport&>(view)
                               : reported != view.reports.end() ? reported->second
                                                                : AppliedReport{};
  if (peer != view.peers.end()) {
    node.match_index = peer->second.match;
    node.last_contact_ms = (view.now - peer->second.last_contact) / 1000;
  } else if (is_viewer && leads) {
    node.match_index = view.commit;
  }
  const auto connected = view.followers.find(member.id);
  const bool in_contact =
      is_viewer || (connected != view.followers.end() &&
                    view.now - peer->second.last_contact < 2 * to_us(timing.election_timeout));
  const auto follower =
      connected != view.followers.end() ? connected->second : FollowerProgress::Follower();
  const Index goal = std::min(follower.goal, view.commit);
  node.detail = report.detail;
  node.disk_free_bytes = report.free_bytes;
  node.version = report.version;
  if (member.witness) {
    if (leads) node.lag = view.commit - std::min(view.commit, node.match_index);
    node.state =
        leads ? state_of(report, node.lag, in_contact, node.match_index >= goal) : "unknown";
    return node;
  }
  const bool is_known = is_viewer || reported != view.reports.end();
  node.engine = report.engine;
  node.engine_version = report.engine_version;
  node.applied_index = follower.applied.value_or(report.applied.index);
  node.digest = is_known ? to_string(follower.applied ? follower.digest : report.digest) : "";
  node.url = report.api_url;
  node.lag = view.commit - std::min(view.commit, is_known ? node.applied_index : node.match_index);
  const bool has_reported = is_viewer || (is_known && follower.applied);
  node.state = !leads && !is_viewer ? "unknown"
               : !has_reported && in_contact
                   ? "starting"
                   : state_of(report, node.lag, in_contact, node.applied_index >= goal);
  if (has_reported) {
    note_activity(node, is_viewer ? view.is_stopping : follower.is_stopping,
                  is_viewer ? 0 : view.now - follower.reported_us, timing);
  }
  const auto backup = is_viewer ? backup_report().load() : nullptr;
  if (backup && !backup->failure.empty())
    add_detail(node, "The backup is not up to date: " + backup->failure);
  if (const auto notice = backup ? backup_notice().load() : nullptr; notice && !notice->empty())
    add_detail(node, *notice);
  return node;
}

// One connection serves both directions, so a link counts only if both of its ends miss it.
void note_missing_links(ClusterStatus& status, const NodeView& view) {
  const auto misses = [&view](const NodeStatus& node, const NodeStatus& other) {
    const auto report = view.reports.find(node.id);
    return node.state != "unreachable" && report != view.reports.end() &&
           std::ranges::count(report->second.unreached, other.id) != 0;
  };
  for (NodeStatus& node : status.nodes) {
    for (const NodeStatus& other : status.nodes) {
      if (!misses(node, other) || !misses(other, node)) continue;
      node.missing_links.push_back(other.id);
      add_detail(node, "It cannot reach " + other.id + ".");
    }
  }
}

}  // namespace

ClusterStatus status_of(const NodeView& view, const NodeId& viewer, const Timing& timing) {
  ClusterStatus status{.cluster_id = view.cluster_id,
                       .mode = view.mode,
                       .term = view.leadership.term,
                       .commit_index = view.commit,
                       .leader = view.leadership.leader,
                       .source = viewer,
                       .write_refusal = view.write_refusal};
  if (const auto backup = backup_report().load()) status.backup = *backup;
  for (const Member& member : view.membership.members)
    status.nodes.push_back(status_of_member(member, view, viewer, timing));
  note_missing_links(status, view);
  return status;
}

}  // namespace quorate
