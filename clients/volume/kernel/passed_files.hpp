// Decides which WALs bypass FUSE, with their indexes, and keeps their backing files. Decision 0047
// has the reasons.
//
// The kernel wants all handles of a file on its backing file, or none. So a file is passed from its
// first opening to its last closing. Writes of all but the application's SQLite still arrive as
// requests, and go to both the tree and the backing file.
//
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>

#include "clients/volume/kernel/backing_file.hpp"
#include "clients/volume/kernel/volume_calls.hpp"

namespace quorate::volume {

struct FileRoute {
  // 0 unless the file is passed.
  int backing_id = 0;
  // The handle's reads and writes arrive as requests nevertheless.
  bool is_served = false;
};

struct BypassPermit {
  // Null for a refusal. The handle keeps it for as long as it bypasses FUSE.
  std::shared_ptr<void> claim = {};
  // For a refusal: a clause such as "has to wait".
  const char* obstacle = "";
};

class PassedFiles {
 public:
  // Whether a thread may bypass FUSE. It must end with the ownership, or it could go on committing
  // without an error.
  using AskForBypass = std::function<BypassPermit(pid_t thread)>;

  // If `ask_for_bypass` is null, no file is passed.
  PassedFiles(VolumeCalls& calls, AskForBypass ask_for_bypass)
      : calls_(calls), ask_for_bypass_(std::move(ask_for_bypass)) {}
  // The descriptor of /dev/fuse, before the first request.
  void set_device(int device) { device_ = device; }
  VolumeCalls& calls() { return calls_; }
  bool is_wanted() const { return ask_for_bypass_ != nullptr; }

  // These two come right after VolumeCalls::open(), and before its release().
  FileRoute open(FileHandle& handle, std::uint32_t thread) EXCLUDES(mutex_);
  void release(const FileHandle& handle) EXCLUDES(mutex_);

  // Returns null unless the file is passed.
  std::shared_ptr<const BackingFile> backing_of(InodeId inode) EXCLUDES(mutex_);
  // Makes a change in the tree. If the file is passed, `repeat` then makes it in the backing file.
  template <typename Change, typename Repeat>
  std::invoke_result_t<Change> change(InodeId inode, const Change& in_tree, const Repeat& repeat) {
    const std::shared_ptr<const BackingFile> backing = backing_of(inode);
    if (!backing) return in_tree();
    std::invoke_result_t<Change> outcome;
    const auto in_both = [&] {
      outcome = in_tree();
      if (!outcome) return;
      if (const OrErrno<void> done = repeat(*backing); !done)
        outcome = std::unexpected(done.error());
    };
    if (!calls_.mirrors().change_both(inode, in_both)) return std::unexpected(kNeverCommitted);
    return outcome;
  }

 private:
  struct Passed {
    std::shared_ptr<BackingFile> backing;
    bool is_wal = false;
    std::size_t handles = 0;
  };

  // Returns 0 if there is none.
  InodeId sibling_of(const FileName& name, std::string_view suffix, std::string_view other_suffix);
  // Returns null unless the handle may bypass FUSE.
  std::shared_ptr<void> claim_bypass(const FileHandle& handle, const FileName& name,
                                     std::uint32_t thread);
  std::optional<Passed> join(InodeId inode, const FileName& name, bool may_begin) EXCLUDES(mutex_);
  std::string obstacle_for_wal(InodeId inode, const FileName& name) REQUIRES(mutex_);
  // Without an obstacle, it bypasses FUSE.
  void report(InodeId file, const std::string& obstacle) REQUIRES(mutex_);
  format::WalReader reader_of(InodeId inode) EXCLUDES(mutex_);
  void catch_up_regularly(const std::stop_token& stop);

  VolumeCalls& calls_;
  const AskForBypass ask_for_bypass_;
  int device_ = -1;
  Mutex mutex_;
  std::map<InodeId, Passed> files_ GUARDED_BY(mutex_);
  std::set<std::string> reported_ GUARDED_BY(mutex_);
  std::jthread thread_ GUARDED_BY(mutex_);
};

}  // namespace quorate::volume
