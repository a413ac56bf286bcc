#include "clients/volume/kernel/wal_mirrors.hpp"

#include <algorithm>
#include <system_error>
#include <utility>
#include <vector>

#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {

void WalMirrors::follow(InodeId inode, format::WalReader wal, format::WalReader index) {
  const MutexLock lock(mutex_);
  Followed& followed =
      followed_.try_emplace(inode, WalMirror(tree_, sqlite_, inode, std::move(wal))).first->second;
  if (followed.handles++ == 0) followed.mirror.set_index(std::move(index));
  is_empty_ = false;
}

void WalMirrors::unfollow(InodeId inode) {
  const MutexLock lock(mutex_);
  Followed& followed = followed_.at(inode);
  if (--followed.handles > 0) return;
  if (obeys(VolumeRule::mirror_tail_at_release)) followed.mirror.want_tail();
  if (!copy_or_give_up()) return;
  followed_.erase(inode);
  is_empty_ = followed_.empty();
}

void WalMirrors::set_index(InodeId inode, format::WalReader index) {
  const MutexLock lock(mutex_);
  if (const auto found = followed_.find(inode); found != followed_.end())
    found->second.mirror.set_index(std::move(index));
}

// The handles of a killed program are released only after its locks, or never if it has forked.
void WalMirrors::admit_reader(InodeId inode) {
  const MutexLock lock(mutex_);
  const auto found = followed_.find(inode);
  if (found == followed_.end() || !obeys(VolumeRule::mirror_tail_at_open)) return;
  found->second.mirror.want_tail();
  copy_or_give_up();
}

bool WalMirrors::catch_up() {
  if (is_empty_ || changer_ == std::this_thread::get_id()) return true;
  const MutexLock lock(mutex_);
  return copy_or_give_up();
}

bool WalMirrors::change_both(InodeId inode, const std::function<void()>& change) {
  const MutexLock lock(mutex_);
  if (!copy_or_give_up()) return false;
  changer_ = std::this_thread::get_id();
  change();
  changer_ = std::thread::id();
  if (const auto found = followed_.find(inode); found != followed_.end())
    found->second.mirror.note_direct_change();
  // A bypassing write could bring back the header that the mirror remembers.
  return copy_or_give_up();
}

// Two rounds that see the same are of one instant. A round is much shorter than a commit, and each
// writer stops at its next checkpoint until the copy ends.
OrErrno<void> WalMirrors::look_at_one_instant() {
  for (bool has_changed = true; has_changed;) {
    has_changed = false;
    for (auto& [inode, followed] : followed_) {
      const OrErrno<bool> differs = followed.mirror.look();
      if (!differs) return std::unexpected(differs.error());
      has_changed |= *differs && followed_.size() > 1;
    }
  }
  return {};
}

OrErrno<void> WalMirrors::copy_news() {
  if (auto seen = look_at_one_instant(); !seen) return seen;
  const auto has_news = [](const auto& each) { return each.second.mirror.has_news(); };
  const bool withholds =
      std::ranges::count_if(followed_, has_news) > 1 && obeys(VolumeRule::publish_wals_together);
  std::vector<SmallWrite> completions;
  for (auto& [inode, followed] : followed_) {
    if (!followed.mirror.has_news()) continue;
    OrErrno<std::optional<SmallWrite>> completion = followed.mirror.copy(withholds);
    if (!completion) return std::unexpected(completion.error());
    if (*completion) completions.push_back(std::move(**completion));
  }
  return completions.empty() ? OrErrno<void>() : tree_.write_together(completions);
}

bool WalMirrors::copy_or_give_up() {
  if (has_failed_) return false;
  const OrErrno<void> outcome = copy_news();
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
