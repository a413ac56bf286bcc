#include "core/node/follower_progress.hpp"

#include <algorithm>

namespace quorate {

void FollowerProgress::note_commit(Index commit, std::int64_t now_us) {
  const std::lock_guard lock(mutex_);
  // What was committed before this node knew of any commit is old enough.
  if (commits_.empty() || commits_.front().commit == 0) commits_.clear();
  commits_.push_back({.time_us = now_us, .commit = commit});
  while (commits_.size() > 1 && now_us - commits_[1].time_us >= kAllowedDelayUs)
    commits_.pop_front();
}

void FollowerProgress::note_report(const NodeId& follower, Index applied, Digest digest,
                                   bool is_stopping, std::int64_t now_us) {
  const std::lock_guard lock(mutex_);
  const auto [found, is_first] = followers_.try_emplace(follower);
  Follower& known = found->second;
  if (!is_first && !known.applied && !commits_.empty()) known.goal = commits_.back().commit;
  known.applied = applied;
  known.digest = digest;
  known.reported_us = now_us;
  known.is_stopping = is_stopping;
}

void FollowerProgress::note_gone(const NodeId& follower) {
  const std::lock_guard lock(mutex_);
  if (const auto known = followers_.find(follower); known != followers_.end()) known->second = {};
}

FollowerProgress::Follower FollowerProgress::of(const NodeId& follower) const {
  const std::lock_guard lock(mutex_);
  const auto known = followers_.find(follower);
  Follower result = known == followers_.end() ? Follower() : known->second;
  if (!commits_.empty()) result.goal = std::max(result.goal, commits_.front().commit);
  return result;
}

}  // namespace quorate
