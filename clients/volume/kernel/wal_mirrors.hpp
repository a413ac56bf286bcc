// The WALs of a volume that bypass FUSE. Their commits must be in the tree before any later change
// is, and before a response gets its ticket.
//
// Threads: any. A call blocks while too much is unsent.
#pragma once

#include <atomic>
#include <map>

#include "clients/volume/kernel/wal_mirror.hpp"
#include "core/util/checked_mutex.hpp"

namespace quorate::volume {

class WalMirrors {
 public:
  WalMirrors(VolumeTree& tree, SqliteCommits& sqlite) : tree_(tree), sqlite_(sqlite) {}

  // The file must be open for writing until unfollow(). `index` may be null.
  void follow(InodeId inode, format::WalReader wal, format::WalReader index) EXCLUDES(mutex_);
  // Ignores a WAL that it does not follow.
  void set_index(InodeId inode, format::WalReader index) EXCLUDES(mutex_);
  void unfollow(InodeId inode) EXCLUDES(mutex_);

  // Copies all commits up to one instant of the call. The application has seen them succeed, so a
  // failure ends the ownership. False means that nothing more will be committed.
  [[nodiscard]] bool catch_up() EXCLUDES(mutex_);
  // For a WAL that it does not follow. See WalMirror.
  [[nodiscard]] bool copy_whole(InodeId inode, format::WalReader wal) EXCLUDES(mutex_);

 private:
  OrErrno<void> copy_news() REQUIRES(mutex_);
  bool accept(const OrErrno<void>& outcome) REQUIRES(mutex_);

  VolumeTree& tree_;
  SqliteCommits& sqlite_;
  std::atomic<bool> is_empty_ = true;
  Mutex mutex_;
  std::map<InodeId, WalMirror> mirrors_ GUARDED_BY(mutex_);
  bool has_failed_ GUARDED_BY(mutex_) = false;
};

}  // namespace quorate::volume
