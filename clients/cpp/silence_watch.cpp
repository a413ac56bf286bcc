#include "clients/cpp/silence_watch.hpp"

#include <algorithm>

namespace quorate {

bool SilenceWatch::is_silent_for(std::chrono::milliseconds limit, const FetchProgress& progress) {
  const SteadyTime now = SteadyTime::clock::now();
  if (candidates_.size() < 2 || now < progress.moved_at + kPromptTime) return false;
  const SteadyTime alive_at = std::max(progress.moved_at, nodes_.heard_at(url_));
  if (alive_at >= doubted_at_) {
    // Once the work is known to be long, a probe each second is enough.
    const bool is_first = doubted_at_ == SteadyTime::min();
    if (now < alive_at + (is_first ? kPromptTime : kSilenceTime)) return false;
    doubted_at_ = now;
  }
  nodes_.probe(url_);
  // With this head start, a node that is only far away responds before the others do.
  if (now < doubted_at_ + kPromptTime) return false;
  bool has_other = false;
  for (const std::string& other : candidates_) {
    if (other == url_) continue;
    const bool responds = nodes_.heard_at(other) >= doubted_at_;
    if (!responds) nodes_.probe(other);
    has_other |= responds;
  }
  return has_other && now >= doubted_at_ - kPromptTime + limit;
}

}  // namespace quorate
