#include "clients/volume/kernel/wal_mirrors.hpp"

#include <algorithm>
#include <system_error>
#include <utility>
#include <vector>

#include "core/volumes/volume_rules.hpp"

namespace quorate::volume {

void WalMirrors::follow(InodeId inode, format::WalReader wal, format::WalReader index) {
  const MutexLock lock(mutex_);
  mirrors_.try_emplace(inode, tree_, sqlite_, inode, std::move(wal))
      .first->second.set_index(std::move(index));
  is_empty_ = false;
}

void WalMirrors::set_index(InodeId inode, format::WalReader index) {
  const MutexLock lock(mutex_);
  if (const auto found = mirrors_.find(inode); found != mirrors_.end())
    found->second.set_index(std::move(index));
}

void WalMirrors::unfollow(InodeId inode) {
  const MutexLock lock(mutex_);
  if (has_failed_ || !accept(copy_news())) return;
  mirrors_.erase(inode);
  is_empty_ = mirrors_.empty();
}

bool WalMirrors::catch_up() {
  if (is_empty_) return true;
  const MutexLock lock(mutex_);
  return !has_failed_ && accept(copy_news());
}

bool WalMirrors::copy_whole(InodeId inode, format::WalReader wal) {
  const MutexLock lock(mutex_);
  return !has_failed_ && accept(WalMirror(tree_, sqlite_, inode, std::move(wal)).copy_whole());
}

OrErrno<void> WalMirrors::copy_news() {
  // Two rounds that see the same are of one instant. A round is much shorter than a commit, and
  // each writer stops at its next checkpoint until this call ends.
  for (bool has_changed = true; has_changed;) {
    has_changed = false;
    for (auto& [inode, mirror] : mirrors_) has_changed |= mirror.look() && mirrors_.size() > 1;
  }
  const auto has_news = [](const auto& each) { return each.second.has_news(); };
  const bool withholds =
      std::ranges::count_if(mirrors_, has_news) > 1 && obeys(VolumeRule::publish_wals_together);
  std::vector<SmallWrite> completions;
  for (auto& [inode, mirror] : mirrors_) {
    if (!mirror.has_news()) continue;
    OrErrno<std::optional<SmallWrite>> completion = mirror.copy(withholds);
    if (!completion) return std::unexpected(completion.error());
    if (*completion) completions.push_back(std::move(**completion));
  }
  return completions.empty() ? OrErrno<void>() : tree_.write_together(completions);
}

bool WalMirrors::accept(const OrErrno<void>& outcome) {
  if (outcome) return true;
  has_failed_ = true;
  const bool is_full = outcome.error() == ENOSPC;
  tree_.give_up({is_full ? ErrorCode::disk_full : ErrorCode::io_error,
                 "Cannot store a commit that has bypassed FUSE: " +
                     (is_full ? "the volume is at its size limit, or the cache's disk is full"
                              : std::generic_category().message(outcome.error())) +
                     ". No response has told of it."},
                is_full ? AfterFailure::stand_by : AfterFailure::exit);
  return false;
}

}  // namespace quorate::volume
