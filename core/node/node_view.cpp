#include "core/node/node_view.hpp"

namespace quorate {

void ViewPublisher::publish(const Digest& digest) {
  const std::lock_guard lock(view_mutex_);
  view_.state = health_.state();
  view_.detail = health_.detail();
  view_.mode = cluster_.mode;
  view_.applied = cluster_.applied;
  view_.digest = digest;
  // A node that has just joined has old content, or none. It serves once it is a voter, because it
  // must have caught up to become one.
  const Member* self = cluster_.membership.find(node_.id());
  const bool is_voter = self != nullptr && self->instance == node_.instance() && self->voter;
  serves_ = health_.is_running() && cluster_.applied.index > 0 && is_voter;
}

// Separate from publish(), which runs for every applied entry.
void ViewPublisher::publish_reports() {
  const std::lock_guard lock(view_mutex_);
  view_.reports = cluster_.reports;
}

void ViewPublisher::publish_shortages(std::optional<Error> refusal, bool fetches_databases,
                                      bool lacks_databases) {
  const std::lock_guard lock(view_mutex_);
  view_.write_refusal = std::move(refusal);
  view_.fetches_databases = fetches_databases;
  view_.lacks_databases = lacks_databases;
}

NodeView ViewPublisher::view() const {
  NodeView view;
  {
    const std::lock_guard lock(view_mutex_);
    view = view_;
  }
  const ConsensusView consensus = consensus_.view();
  view.cluster_id = node_.cluster_id();
  view.engine_name = node_.engine_name();
  view.engine_version = node_.engine_version();
  view.api_url = api_url_;
  if (reserve_ != nullptr) view.free_bytes = reserve_->free_bytes();
  view.leadership = consensus.leadership;
  view.commit = consensus.commit;
  if (consensus.membership) view.membership = *consensus.membership;
  view.peers = consensus.peers;
  for (const auto& [peer, known] : view.peers) {
    if (node_.reaches(peer)) view.followers[peer] = followers_.of(peer);
  }
  view.is_stopping = is_stopping_;
  view.now = log_thread_.now_us();
  return view;
}

}  // namespace quorate
