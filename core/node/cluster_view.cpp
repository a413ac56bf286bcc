#include "core/node/cluster_view.hpp"

#include <algorithm>

#include "core/storage/backed_up.hpp"
#include "core/util/version.hpp"

namespace quorate {
namespace {

std::string state_of(const AppliedReport& report, std::uint64_t lag, bool in_contact) {
  if (!in_contact) return "unreachable";
  switch (report.state) {
    case NodeState::running: {
      // The detail then tells what keeps it from catching up.
      const bool is_behind = lag > kCaughtUpLag || (lag != 0 && !report.detail.empty());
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

AppliedReport own_report(const NodeView& view) {
  return {.applied = view.applied,
          .digest = view.digest,
          .state = view.state,
          .free_bytes = view.free_bytes,
          .detail = view.detail,
          .engine = view.engine_name,
          .engine_version = view.engine_version,
          .api_url = view.api_url,
          .version = kVersion};
}

NodeStatus status_of_member(const Member& member, const NodeView& view, const NodeId& viewer,
                            std::int64_t contact_us) {
  const bool leads = view.leadership.role == Role::leader;
  const bool is_viewer = member.id == viewer;
  NodeStatus node = status_of(member, view.leadership.leader);
  const auto peer = view.peers.find(member.id);
  const auto reported = view.reports.find(member.id);
  const AppliedReport report = is_viewer                        ? own_report(view)
                               : reported != view.reports.end() ? reported->second
                                                                : AppliedReport{};
  if (peer != view.peers.end()) {
    node.match_index = peer->second.match;
    node.last_contact_ms = (view.now - peer->second.last_contact) / 1000;
  } else if (is_viewer && leads) {
    node.match_index = view.commit;
  }
  const bool in_contact =
      is_viewer || (peer != view.peers.end() && view.now - peer->second.last_contact < contact_us);
  node.detail = report.detail;
  node.disk_free_bytes = report.free_bytes;
  node.version = report.version;
  if (member.witness) {
    if (leads) node.lag = view.commit - std::min(view.commit, node.match_index);
    node.state = leads ? state_of(report, node.lag, in_contact) : "unknown";
    return node;
  }
  const bool is_known = is_viewer || reported != view.reports.end();
  node.engine = report.engine;
  node.engine_version = report.engine_version;
  node.applied_index = report.applied.index;
  node.digest = is_known ? to_string(report.digest) : "";
  node.url = report.api_url;
  node.lag =
      view.commit - std::min(view.commit, is_known ? report.applied.index : node.match_index);
  node.state = !leads && !is_viewer      ? "unknown"
               : !is_known && in_contact ? "starting"
                                         : state_of(report, node.lag, in_contact);
  const auto backup = is_viewer ? backup_report().load() : nullptr;
  if (backup && !backup->failure.empty()) {
    if (!node.detail.empty()) node.detail += ' ';
    node.detail += "The backup is not up to date: " + backup->failure;
  }
  return node;
}

}  // namespace

ClusterStatus status_of(const NodeView& view, const NodeId& viewer, const Timing& timing) {
  ClusterStatus status{.cluster_id = view.cluster_id,
                       .mode = view.mode,
                       .term = view.leadership.term,
                       .commit_index = view.commit,
                       .leader = view.leadership.leader,
                       .source = viewer};
  if (const auto backup = backup_report().load()) status.backup = *backup;
  const std::int64_t contact_us = 2 * to_us(timing.election_timeout);
  for (const Member& member : view.membership.members)
    status.nodes.push_back(status_of_member(member, view, viewer, contact_us));
  return status;
}

}  // namespace quorate
