#include "clients/volume/kernel/volume_calls.hpp"

#include <fcntl.h>
#include <unistd.h>

#include "clients/volume/tree/super_journal_name.hpp"
#include "engines/sqlite/format/rollback_journal.hpp"

namespace quorate::volume {
namespace {

// As root, SQLite sets the owner of each journal that it opens, under a shared lock. If that
// waited, processes that find a hot journal would keep each other from the lock that its rollback
// needs.
bool only_repeats_owner(VolumeTree& tree, InodeId inode, const StatusChange& change) {
  if (change.mode || change.size || change.accessed_ns || change.modified_ns) return false;
  const OrErrno<struct stat> status = tree.status(inode);
  return status && change.user.value_or(status->st_uid) == status->st_uid &&
         change.group.value_or(status->st_gid) == status->st_gid;
}

}  // namespace

template <typename Value>
OrErrno<Value> VolumeCalls::settle(OrErrno<Value> outcome, bool must_wait) {
  if (!outcome || !must_wait || callers_mode() == SyncMode::response) return outcome;
  // An fsync changes nothing, and may be that of a WAL that bypasses FUSE.
  if (obeys(VolumeRule::mirror_before_wait) && !mirrors_.catch_up())
    return std::unexpected(kNeverCommitted);
  return shipper_.wait_for_all() ? std::move(outcome) : std::unexpected(kNeverCommitted);
}

bool VolumeCalls::catch_up() {
  return !obeys(VolumeRule::mirror_before_change) || mirrors_.catch_up();
}

bool VolumeCalls::applies(VolumeRule rule) const {
  using enum VolumeRule;
  const bool is_of_any_file =
      rule == wait_at_close || rule == wait_at_truncate || rule == wait_at_names;
  const SyncMode mode = callers_mode();
  if (mode == SyncMode::fsync) return obeys(rule) && !is_of_any_file;
  return obeys(rule) && mode == SyncMode::commit && (is_of_any_file || rule == wait_at_fsync);
}

// A file without names may still have one in the cluster.
bool VolumeCalls::is_due(VolumeRule rule, InodeId inode) {
  return applies(rule) && (!tree_.is_local(inode) || !tree_.name_of(inode));
}

bool VolumeCalls::is_replicated(InodeId directory, std::string_view name) {
  const OrErrno<struct stat> status = tree_.find(directory, name);
  return status && !tree_.is_local(status->st_ino);
}

std::unique_ptr<FileHandle> VolumeCalls::open(InodeId inode, int flags, bool is_new) {
  auto file = std::make_unique<FileHandle>();
  file->inode = inode;
  file->flags = flags;
  file->use = sqlite_.open(inode, flags);
  file->has_changed = is_new;
  file->earlier_write_backs = write_backs_;
  const MutexLock lock(mutex_);
  ++handles_[inode];
  return file;
}

std::size_t VolumeCalls::count_handles(InodeId inode) {
  const MutexLock lock(mutex_);
  const auto found = handles_.find(inode);
  return found == handles_.end() ? 0 : found->second;
}

std::vector<InodeId> VolumeCalls::open_files() {
  std::vector<InodeId> inodes;
  const MutexLock lock(mutex_);
  inodes.reserve(handles_.size());
  for (const auto& [inode, count] : handles_) inodes.push_back(inode);
  return inodes;
}

OrErrno<std::size_t> VolumeCalls::write(FileHandle& file, std::uint64_t offset,
                                        std::string_view bytes) {
  if (!catch_up()) return std::unexpected(kNeverCommitted);
  file.has_changed = true;
  const OrErrno<SqliteCommits::Written> written = sqlite_.write(file.use, offset, bytes);
  if (!written) return std::unexpected(written.error());
  // O_SYNC includes this bit.
  const bool is_synchronous =
      (file.flags & O_DSYNC) != 0 && is_due(VolumeRule::wait_at_fsync, file.inode);
  return settle<std::size_t>(
      written->bytes, is_synchronous || (written->may_commit && !tree_.is_local(file.inode)));
}

OrErrno<std::size_t> VolumeCalls::write_back(FileHandle& file, std::uint64_t offset,
                                             std::string_view bytes) {
  if (!catch_up()) return std::unexpected(kNeverCommitted);
  if (!tree_.is_local(file.inode)) ++write_backs_;
  const OrErrno<SqliteCommits::Written> written = sqlite_.write(file.use, offset, bytes);
  if (!written) return std::unexpected(written.error());
  // The kernel would take a short write for a whole one.
  if (written->bytes < bytes.size()) return std::unexpected(ENOSPC);
  return written->bytes;
}

OrErrno<void> VolumeCalls::allocate(FileHandle& file, int mode, std::uint64_t offset,
                                    std::uint64_t size) {
  if (!catch_up()) return std::unexpected(kNeverCommitted);
  file.has_changed = true;
  const bool erases = (mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) != 0;
  if (erases && offset < tree_.wal_commit_end(file.inode)) {
    if (auto cleared = tree_.write(file.inode, 0, {}, 0); !cleared)
      return std::unexpected(cleared.error());
  }
  const OrErrno<void> done = tree_.allocate(file.inode, mode, offset, size);
  sqlite_.note_change(file.inode);
  return settle(done, is_due(VolumeRule::wait_at_truncate, file.inode));
}

OrErrno<std::uint64_t> VolumeCalls::seek(InodeId inode, std::uint64_t offset, int whence) {
  if (!sqlite_.is_in_use(inode)) return tree_.seek(inode, offset, whence);
  // A shared mapping may have filled a hole without our knowledge, and `cp` would skip its bytes.
  const OrErrno<struct stat> status = tree_.status(inode);
  if (!status) return std::unexpected(status.error());
  return seek_without_holes(static_cast<std::uint64_t>(status->st_size), offset, whence);
}

// After a new journal, SQLite flushes its directory. Other threads may do that for their own files.
bool VolumeCalls::only_orders_writes(InodeId inode, std::uint32_t thread) {
  const bool is_before_commit = sqlite_.stage_of(inode) != JournalStage::none;
  MutexLock lock(mutex_);
  if (is_before_commit) {
    syncing_thread_ = thread;
    synced_file_ = inode;
    return true;
  }
  if (thread == 0 || thread != syncing_thread_) return false;
  syncing_thread_ = 0;
  const InodeId file = synced_file_;
  lock.unlock();
  const std::optional<FileName> name = tree_.name_of(file);
  return name && name->directory == inode && sqlite_.stage_of(file) == JournalStage::begun;
}

OrErrno<void> VolumeCalls::sync(InodeId inode, std::uint32_t thread) {
  if (only_orders_writes(inode, thread)) return {};
  return settle<void>({}, is_due(VolumeRule::wait_at_fsync, inode));
}

OrErrno<void> VolumeCalls::flush(const FileHandle& file) {
  // SQLite deletes it next, and a program that copies it has yet to close the database. Both wait.
  if (file.use.reads_and_writes && sqlite_.is_unfinished_journal(file.inode)) return {};
  const bool may_be_mapped = file.use.reads_and_writes && file.earlier_write_backs != write_backs_;
  return settle<void>(
      {}, (file.has_changed || may_be_mapped) && is_due(VolumeRule::wait_at_close, file.inode));
}

void VolumeCalls::release(std::unique_ptr<FileHandle> file) {
  sqlite_.close(file->use);
  const MutexLock lock(mutex_);
  if (--handles_.at(file->inode) == 0) handles_.erase(file->inode);
}

OrErrno<struct stat> VolumeCalls::create_to_open(InodeId directory, std::string_view name,
                                                 const NewInode& wanted) {
  if (!catch_up()) return std::unexpected(kNeverCommitted);
  return tree_.create(directory, name, wanted);
}

OrErrno<struct stat> VolumeCalls::create(InodeId directory, std::string_view name,
                                         const NewInode& wanted) {
  if (S_ISSOCK(wanted.mode) && hooks_.before_socket) hooks_.before_socket(directory);
  const OrErrno<struct stat> made = create_to_open(directory, name, wanted);
  return settle(made, made && is_due(VolumeRule::wait_at_names, made->st_ino));
}

OrErrno<struct stat> VolumeCalls::link(InodeId inode, InodeId directory, std::string_view name) {
  if (!catch_up()) return std::unexpected(kNeverCommitted);
  const OrErrno<struct stat> linked = tree_.link(inode, directory, name);
  return settle(linked, is_due(VolumeRule::wait_at_names, inode));
}

OrErrno<void> VolumeCalls::unlink(InodeId directory, std::string_view name) {
  if (!catch_up()) return std::unexpected(kNeverCommitted);
  const bool may_commit = name.ends_with(format::kRollbackSuffix) || is_super_journal_name(name);
  const bool must_wait = (applies(VolumeRule::wait_at_names) ||
                          (may_commit && applies(VolumeRule::wait_at_journal_removal))) &&
                         is_replicated(directory, name);
  return settle(tree_.unlink(directory, name), must_wait);
}

OrErrno<void> VolumeCalls::remove_directory(InodeId directory, std::string_view name) {
  if (!catch_up()) return std::unexpected(kNeverCommitted);
  return settle(tree_.remove_directory(directory, name), applies(VolumeRule::wait_at_names));
}

OrErrno<void> VolumeCalls::rename(InodeId directory, std::string_view name, InodeId new_directory,
                                  std::string_view new_name, unsigned flags) {
  if (!catch_up()) return std::unexpected(kNeverCommitted);
  const auto is_either_replicated = [&] {
    return applies(VolumeRule::wait_at_names) &&
           (is_replicated(directory, name) || is_replicated(new_directory, new_name));
  };
  const bool was_replicated = is_either_replicated();
  const OrErrno<void> done = tree_.rename(directory, name, new_directory, new_name, flags);
  return settle(done, was_replicated || is_either_replicated());
}

OrErrno<struct stat> VolumeCalls::change_status(InodeId inode, const StatusChange& change) {
  if (!catch_up()) return std::unexpected(kNeverCommitted);
  if (only_repeats_owner(tree_, inode, change)) return tree_.change_status(inode, change);
  const bool may_commit = change.size && is_due(VolumeRule::wait_at_sqlite_truncation, inode) &&
                          sqlite_.may_commit_by_truncation(inode);
  const OrErrno<struct stat> changed = tree_.change_status(inode, change);
  if (change.size) sqlite_.note_change(inode);
  return settle(changed, may_commit || is_due(change.size ? VolumeRule::wait_at_truncate
                                                          : VolumeRule::wait_at_names,
                                              inode));
}

OrErrno<void> VolumeCalls::set_attribute(InodeId inode, const std::string& name,
                                         std::string_view value, int flags) {
  if (!catch_up()) return std::unexpected(kNeverCommitted);
  const OrErrno<void> done = tree_.set_attribute(inode, name, value, flags);
  return settle(done, is_due(VolumeRule::wait_at_names, inode));
}

OrErrno<void> VolumeCalls::remove_attribute(InodeId inode, const std::string& name) {
  if (!catch_up()) return std::unexpected(kNeverCommitted);
  const OrErrno<void> done = tree_.remove_attribute(inode, name);
  return settle(done, is_due(VolumeRule::wait_at_names, inode));
}

}  // namespace quorate::volume
