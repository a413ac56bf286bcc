// What SqliteCommits remembers of a file that is open for writing.
//
// Threads: any. No thread holds the mutexes of two files.
#pragma once

#include <atomic>
#include <optional>
#include <string>

#include "base/util/checked_mutex.hpp"
#include "clients/volume/kernel/blank_commits.hpp"
#include "clients/volume/kernel/commit_frames.hpp"
#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

struct WatchedFile {
  explicit WatchedFile(InodeId id) : inode(id) {}

  const InodeId inode;
  std::atomic<std::size_t> reading_uses = 0;

  Mutex mutex;
  // The first kHeaderBytes, if they were read since their last change.
  std::optional<std::string> header GUARDED_BY(mutex);
  // A write has left a journal's header without the magic. The copy of a live one never has that.
  bool has_begun_journal GUARDED_BY(mutex) = false;
  CommitFrames commit_frames GUARDED_BY(mutex);
  BlankCommits blank_commits GUARDED_BY(mutex);
};

}  // namespace quorate::volume
