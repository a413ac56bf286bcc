#include "core/node/node_view.hpp"

namespace quorate {

void ViewPublisher::publish(AppliedReport own, std::optional<Error> write_refusal) {
  const std::lock_guard lock(view_mutex_);
  static_cast<AppliedReport&>(view_) = std::move(own);
  view_.write_refusal = std::move(write_refusal);
}

void ViewPublisher::publish_reports() {
  const std::lock_guard lock(view_mutex_);
  view_.reports = cluster_.reports;
}

void ViewPublisher::complete(AppliedReport& report) const {
  const LogAnchor::Status anchor = anchor_.status();
  report.applied = anchor.applied;
  report.digest = anchor.digest;
  report.doubt = anchor.doubt;
  report.is_stopping = is_stopping_;
  report.reaches_majority &= !report.is_stopping;
  if (report.state != NodeState::running && report.state != NodeState::repairing) return;
  report.state = anchor.state;
  if (!anchor.detail.empty())
    report.detail = anchor.detail + (report.detail.empty() ? "" : " ") + report.detail;
}

void ViewPublisher::send_report() {
  const NodeId leader = driver_.leadership().leader;
  if (leader.empty() || leader == node_.id()) return;
  const std::lock_guard sending(report_mutex_);
  std::unique_lock lock(view_mutex_);
  AppliedReport report = static_cast<const AppliedReport&>(view_);
  lock.unlock();
  complete(report);
  node_.send(leader, std::move(report));
}

NodeView ViewPublisher::view() const {
  NodeView view;
  {
    const std::lock_guard lock(view_mutex_);
    view = view_;
  }
  complete(view);
  const ConsensusView consensus = driver_.view();
  view.cluster_id = node_.cluster_id();
  view.mode = cluster_.mode;
  view.leadership = consensus.leadership;
  view.commit = consensus.commit;
  if (consensus.membership) view.membership = *consensus.membership;
  view.peers = consensus.peers;
  for (const auto& [peer, known] : view.peers) {
    if (node_.reaches(peer)) view.followers[peer] = followers_.of(peer);
  }
  view.now = node_.now_us();
  return view;
}

}  // namespace quorate
