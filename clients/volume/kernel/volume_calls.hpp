// Makes an application's changes in the tree, and waits for the cluster where its SyncMode
// promises that. Calls that change nothing go to the tree itself.
//
// Threads: any, but one at a time changes the bytes of a file, as the kernel ensures.
#pragma once

#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <map>
#include <memory>

#include "base/util/checked_mutex.hpp"
#include "clients/volume/kernel/sqlite_commits.hpp"
#include "clients/volume/kernel/sync_mode.hpp"
#include "clients/volume/kernel/wal_mirrors.hpp"
#include "clients/volume/sync/shipper.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {

// In place of an errno: the change will never be committed. The application must get no response,
// since it might ignore an error, or take it for corruption.
inline constexpr int kNeverCommitted = ECANCELED;

struct FileHandle {
  InodeId inode = 0;
  // As for open().
  int flags = 0;
  SqliteCommits::Use use = {};
  // It has created or changed the file.
  std::atomic<bool> has_changed = false;
  std::uint64_t earlier_write_backs = 0;
  // Set if it is SQLite's handle of a WAL, and its writes do not arrive. See PassedFiles.
  std::shared_ptr<void> bypass_claim = {};
};

// As lseek() with SEEK_DATA or SEEK_HOLE.
inline OrErrno<std::uint64_t> seek_without_holes(std::uint64_t size, std::uint64_t offset,
                                                 int whence) {
  if (offset >= size) return std::unexpected(ENXIO);
  return whence == SEEK_DATA ? offset : size;
}

// Each may be null. The calling thread waits meanwhile.
struct CallerHooks {
  // For a file that is opened only to read.
  std::function<void(InodeId inode, pid_t thread)> before_reading = {};
  // May lower the SyncMode for the present call. It is asked only if that would wait.
  std::function<SyncMode()> mode = {};
  std::function<void(InodeId directory)> before_socket = {};
};

class VolumeCalls {
 public:
  VolumeCalls(VolumeTree& tree, Shipper& shipper, SyncMode mode, CallerHooks hooks = {})
      : tree_(tree),
        shipper_(shipper),
        mode_(mode),
        hooks_(std::move(hooks)),
        sqlite_(tree),
        mirrors_(tree, sqlite_) {}

  void prepare_reading(InodeId inode, pid_t thread) const {
    if (hooks_.before_reading) hooks_.before_reading(inode, thread);
  }

  VolumeTree& tree() { return tree_; }
  WalMirrors& mirrors() { return mirrors_; }
  // That of a caller who waits the most.
  SyncMode mode() const { return mode_; }

  // The tree is no longer the volume's, so the kernel gets nothing more to cache.
  void retire() { is_retired_ = true; }
  bool is_retired() const { return is_retired_; }
  std::vector<InodeId> open_files() EXCLUDES(mutex_);
  std::size_t count_handles(InodeId inode) EXCLUDES(mutex_);

  // Ignores O_TRUNC, which is a change_status(). `is_new` is for a file that the same open() has
  // made with create_to_open(): its name is waited for together with its bytes.
  std::unique_ptr<FileHandle> open(InodeId inode, int flags, bool is_new = false) EXCLUDES(mutex_);
  OrErrno<std::size_t> write(FileHandle& file, std::uint64_t offset, std::string_view bytes);
  // For pages of a shared mapping, at any time. It does not wait: msync() ends with a sync().
  OrErrno<std::size_t> write_back(FileHandle& file, std::uint64_t offset, std::string_view bytes);
  // Returns the files that may have such a mapping. Does not use the tree.
  std::vector<InodeId> mappable_files() { return sqlite_.files_in_use(); }
  OrErrno<void> allocate(FileHandle& file, int mode, std::uint64_t offset, std::uint64_t size);
  OrErrno<std::uint64_t> seek(InodeId inode, std::uint64_t offset, int whence);
  // `thread` is the caller's id, or 0 if that is unknown.
  OrErrno<void> sync(InodeId inode, std::uint32_t thread = 0);
  // For each close() of a descriptor. release() follows the last one.
  OrErrno<void> flush(const FileHandle& file);
  void release(std::unique_ptr<FileHandle> file) EXCLUDES(mutex_);

  // As those of the tree. The first does not wait.
  OrErrno<struct stat> create_to_open(InodeId directory, std::string_view name,
                                      const NewInode& wanted);
  OrErrno<struct stat> create(InodeId directory, std::string_view name, const NewInode& wanted);
  OrErrno<struct stat> link(InodeId inode, InodeId directory, std::string_view name);
  OrErrno<void> unlink(InodeId directory, std::string_view name);
  OrErrno<void> remove_directory(InodeId directory, std::string_view name);
  OrErrno<void> rename(InodeId directory, std::string_view name, InodeId new_directory,
                       std::string_view new_name, unsigned flags = 0);
  OrErrno<struct stat> change_status(InodeId inode, const StatusChange& change);
  OrErrno<void> set_attribute(InodeId inode, const std::string& name, std::string_view value,
                              int flags);
  OrErrno<void> remove_attribute(InodeId inode, const std::string& name);

 private:
  // Returns the outcome, after waiting if that is due and the call has succeeded.
  template <typename Value>
  OrErrno<Value> settle(OrErrno<Value> outcome, bool must_wait);
  // Must precede each change. See WalMirrors.
  [[nodiscard]] bool catch_up();
  SyncMode callers_mode() const { return hooks_.mode ? hooks_.mode() : mode_; }
  bool applies(VolumeRule rule) const;
  bool is_due(VolumeRule rule, InodeId inode);
  bool only_orders_writes(InodeId inode, std::uint32_t thread) EXCLUDES(mutex_);
  bool is_replicated(InodeId directory, std::string_view name);

  VolumeTree& tree_;
  Shipper& shipper_;
  const SyncMode mode_;
  const CallerHooks hooks_;
  SqliteCommits sqlite_;
  WalMirrors mirrors_;
  // The kernel writes a mapping back through any handle of its file, so these count for all.
  std::atomic<std::uint64_t> write_backs_ = 0;
  std::atomic<bool> is_retired_ = false;
  Mutex mutex_;
  // How many handles each open file has.
  std::map<InodeId, std::size_t> handles_ GUARDED_BY(mutex_);
  // Both are of the last sync() that came before a commit of SQLite.
  std::uint32_t syncing_thread_ GUARDED_BY(mutex_) = 0;
  InodeId synced_file_ GUARDED_BY(mutex_) = 0;
};

}  // namespace quorate::volume
