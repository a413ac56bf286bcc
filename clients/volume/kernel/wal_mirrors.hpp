// The WALs of a volume that bypass FUSE. The tree's copy of each lags behind, and nothing may
// overtake it. **The rule:** before any change reaches the tree, and before a response gets its
// ticket, the tree has each WAL's current header, and every frame that the change may rely on.
//
// Those are the published frames. A program that recovers without the shared index, or after the
// last bypassing handle is closed, also relies on the tail, so that is copied before it can read.
//
// Threads: any. A call blocks while too much is unsent.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <thread>

#include "base/util/checked_mutex.hpp"
#include "clients/volume/kernel/wal_mirror.hpp"

namespace quorate::volume {

class WalMirrors {
 public:
  WalMirrors(VolumeTree& tree, SqliteCommits& sqlite) : tree_(tree), sqlite_(sqlite) {}

  // These two are called once for each handle that bypasses FUSE, while it is open. `index` may be
  // null.
  void follow(InodeId inode, format::WalReader wal, format::WalReader index) EXCLUDES(mutex_);
  void unfollow(InodeId inode) EXCLUDES(mutex_);
  // These two ignore a WAL that is not followed. The second is for any other handle.
  void set_index(InodeId inode, format::WalReader index) EXCLUDES(mutex_);
  void admit_reader(InodeId inode) EXCLUDES(mutex_);

  // Copies all commits up to one instant of the call. The application has seen them succeed, so a
  // failure ends the ownership. False means that nothing more will be committed.
  [[nodiscard]] bool catch_up() EXCLUDES(mutex_);
  // Catches up, and then runs a change of both a passed file and the tree's. No copy runs between
  // its halves, since it could undo the first. The change may call catch_up().
  [[nodiscard]] bool change_both(InodeId inode, const std::function<void()>& change)
      EXCLUDES(mutex_);

 private:
  struct Followed {
    WalMirror mirror;
    std::size_t handles = 0;
  };

  bool copy_or_give_up() REQUIRES(mutex_);
  OrErrno<void> look_at_one_instant() REQUIRES(mutex_);
  OrErrno<void> copy_news() REQUIRES(mutex_);

  VolumeTree& tree_;
  SqliteCommits& sqlite_;
  std::atomic<bool> is_empty_ = true;
  // The thread within change_both().
  std::atomic<std::thread::id> changer_;
  Mutex mutex_;
  std::map<InodeId, Followed> followed_ GUARDED_BY(mutex_);
  bool has_failed_ GUARDED_BY(mutex_) = false;
};

}  // namespace quorate::volume
