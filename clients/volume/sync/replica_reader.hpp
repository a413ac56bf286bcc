// Lets other threads read a standby's copy while its follower changes it.
//
// Threads: any. Calls give EIO while no copy is shown.
#pragma once

#include "base/util/checked_mutex.hpp"
#include "clients/volume/tree/copy_reader.hpp"
#include "clients/volume/tree/tree_replica.hpp"

namespace quorate::volume {

class ReplicaReader final : public CopyReader {
 public:
  // Keeps readers out during the change, which returns the copy that they get from then on, or
  // null.
  void change(const std::function<TreeReplica*()>& work) EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    replica_ = work();
  }

  OrErrno<struct stat> find(InodeId directory, std::string_view name) override EXCLUDES(mutex_);
  OrErrno<struct stat> status(InodeId inode) override EXCLUDES(mutex_);
  OrErrno<std::string> read_link(InodeId inode) override EXCLUDES(mutex_);
  OrErrno<std::string> read(InodeId inode, std::uint64_t offset, std::size_t size) override
      EXCLUDES(mutex_);
  OrErrno<std::vector<std::string>> names(InodeId directory) override EXCLUDES(mutex_);

 private:
  OrErrno<struct stat> describe(InodeId inode) REQUIRES(mutex_);

  Mutex mutex_;
  TreeReplica* replica_ GUARDED_BY(mutex_) = nullptr;
};

}  // namespace quorate::volume
