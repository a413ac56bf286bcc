#include "core/services/node_health.hpp"

#include <utility>

namespace quorate {

void NodeHealth::go_down(NodeState state, Error why) {
  if (!is_up()) return;
  state_ = state;
  listener_.on_down(state, std::move(why));
}

void NodeHealth::go_down(Error why) {
  const bool is_distrusted = why.code == ErrorCode::quarantined || why.code == ErrorCode::corrupt;
  go_down(is_distrusted ? NodeState::quarantined : NodeState::failed, std::move(why));
}

void NodeHealth::explain(Topic topic, std::string text) {
  if (std::exchange(explanations_[topic], text) == text) return;
  detail_.clear();
  for (const auto& [about, known] : explanations_) {
    if (known.empty() || (about != Topic::state && !is_up())) continue;
    detail_ += (detail_.empty() ? "" : " ") + known;
  }
  listener_.on_detail();
}

}  // namespace quorate
