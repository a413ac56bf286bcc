// Remembers where the latest version of each page of a SQLite database lies: in its WAL, or else in
// its file. A new frame mostly differs from it by a few bytes, and a checkpoint by none.
//
// Threads: any.
#pragma once

#include <map>
#include <unordered_map>

#include "base/util/checked_mutex.hpp"
#include "clients/volume/tree/tree_calls.hpp"
#include "engines/sqlite/format/wal_layout.hpp"

namespace quorate::volume {

class PageVersions {
 public:
  bool follows(InodeId wal) EXCLUDES(mutex_);
  void follow(InodeId wal, format::WalLayout layout, InodeId database) EXCLUDES(mutex_);
  // For a WAL that restarts or is closed.
  void forget(InodeId wal) EXCLUDES(mutex_);

  // Call it before each write. Only a WAL that it follows and its database get hints.
  WriteHints hints_for(InodeId inode, const format::WalWrite& write) EXCLUDES(mutex_);

 private:
  struct FollowedWal {
    WriteHints hints_for_frames(const format::WalWrite& write);
    WriteHints hints_for_checkpoint(ByteRange write) const;

    InodeId inode = 0;
    InodeId database = 0;
    format::WalLayout layout;
    // By a page's offset in the database, its latest one in the WAL.
    std::unordered_map<std::uint64_t, std::uint64_t> latest = {};
    // By frame, its page's version before it.
    std::unordered_map<std::uint64_t, FilePosition> earlier = {};
  };

  Mutex mutex_;
  std::map<InodeId, FollowedWal> wals_ GUARDED_BY(mutex_);
  std::map<InodeId, InodeId> wal_of_database_ GUARDED_BY(mutex_);
};

}  // namespace quorate::volume
