// The owner's directory tree: POSIX operations by inode, which work on the cache and note what
// they change. They check no permissions, and do not wait for their own commit.
//
// Threads: any. A call blocks while too much is unsent, or while a damaged block is refetched. So
// a Shipper must exist during all calls. After it has stopped, such calls get EIO.
#pragma once

#include <sys/stat.h>
#include <sys/statvfs.h>

#include <filesystem>
#include <map>
#include <memory>
#include <span>

#include "base/util/error.hpp"
#include "clients/volume/tree/tree_calls.hpp"

namespace quorate::volume {

class ChangeOutbox;
class TreeGate;
struct TreeReplica;

class VolumeTree {
 public:
  // See Follower::into_tree().
  VolumeTree(std::unique_ptr<TreeReplica> replica, const TreeOptions& options);
  ~VolumeTree();

  // These three add a reference, which keeps an inode without names usable until forget().
  OrErrno<struct stat> lookup(InodeId directory, std::string_view name);
  OrErrno<struct stat> create(InodeId directory, std::string_view name, const NewInode& wanted);
  OrErrno<struct stat> link(InodeId inode, InodeId directory, std::string_view name);
  // Never waits for the cluster.
  void forget(InodeId inode, std::uint64_t references);

  OrErrno<void> unlink(InodeId directory, std::string_view name);
  OrErrno<void> remove_directory(InodeId directory, std::string_view name);
  // `flags` is 0, RENAME_NOREPLACE or RENAME_EXCHANGE.
  OrErrno<void> rename(InodeId directory, std::string_view name, InodeId new_directory,
                       std::string_view new_name, unsigned flags = 0);
  // From the offset 0, it begins with "." and "..".
  OrErrno<void> list(InodeId directory, std::uint64_t offset, const NameVisitor& visit);

  OrErrno<struct stat> status(InodeId inode);
  OrErrno<struct stat> change_status(InodeId inode, const StatusChange& change);
  OrErrno<std::string> read_link(InodeId inode);
  OrErrno<struct statvfs> space();

  // Must precede each open() for writing: a -shm that has outlived its database is the user's.
  OrErrno<void> prepare_writing(InodeId inode);
  // Reads fewer bytes only at the end of the file.
  OrErrno<std::string> read(InodeId inode, std::uint64_t offset, std::size_t size);
  // Returns how much it wrote. If that is all, `wal_commit_end` is set in the same commit.
  // Truncating a file below its wal_commit_end sets that to 0.
  OrErrno<std::size_t> write(InodeId inode, std::uint64_t offset, std::string_view bytes,
                             std::optional<std::uint64_t> wal_commit_end = {},
                             const WriteHints& hints = {});
  // Makes a few writes within different files, so that a commit has all of them or none.
  OrErrno<void> write_together(std::span<const SmallWrite> writes);
  // As fallocate(), with KEEP_SIZE, PUNCH_HOLE and ZERO_RANGE. It reserves no disk space.
  OrErrno<void> allocate(InodeId inode, int mode, std::uint64_t offset, std::uint64_t size);
  // `whence` is SEEK_DATA or SEEK_HOLE.
  OrErrno<std::uint64_t> seek(InodeId inode, std::uint64_t offset, int whence);

  // Extended attributes. `flags` is 0, XATTR_CREATE or XATTR_REPLACE.
  OrErrno<std::string> attribute(InodeId inode, const std::string& name);
  OrErrno<void> set_attribute(InodeId inode, const std::string& name, std::string_view value,
                              int flags);
  OrErrno<void> remove_attribute(InodeId inode, const std::string& name);
  // A NUL follows each. Those that begin with kOwnAttributePrefix are left out.
  OrErrno<std::string> attribute_names(InodeId inode);

  // Ends the ownership. Returns once the application can no longer see an error.
  void give_up(const Error& error, AfterFailure next);

  // The following never wait for the cluster. find() is lookup() without the reference.
  OrErrno<struct stat> find(InodeId directory, std::string_view name);
  // Returns the newest of its names.
  std::optional<FileName> name_of(InodeId inode);
  // Whether its changes stay on this host, as those of a file without names do too.
  bool is_local(InodeId inode);
  std::uint64_t wal_commit_end(InodeId inode);
  // Returns the named files whose wal_commit_end is not 0.
  std::vector<InodeId> wal_files();
  // Returns the named files that have it.
  std::vector<InodeId> files_with_attribute(const std::string& name);
  // Returns the targets of the symbolic links, by their paths from the top of the volume.
  std::map<std::filesystem::path, std::filesystem::path> links();
  // Visits the replicated names and their inodes, as of one instant. It must not call the tree.
  void visit_rows(const std::function<void(const Change&)>& visit);

  std::filesystem::path cache_directory();
  ChangeOutbox& outbox();

 private:
  std::unique_ptr<TreeGate> gate_;
};

}  // namespace quorate::volume
