#include "clients/volume/sync/replica_reader.hpp"

#include <algorithm>

namespace quorate::volume {

OrErrno<struct stat> ReplicaReader::describe(InodeId inode) {
  if (replica_ == nullptr) return std::unexpected(EIO);
  const TreeInode* const found = replica_->inodes.find(inode);
  if (found == nullptr || found->mode == 0) return std::unexpected(ENOENT);
  struct stat described = {};
  described.st_ino = inode;
  described.st_mode = found->mode;
  described.st_nlink = 1;
  described.st_size = static_cast<off_t>(found->size);
  described.st_ctim = {.tv_sec = found->changed_ns / std::nano::den,
                       .tv_nsec = found->changed_ns % std::nano::den};
  return described;
}

OrErrno<struct stat> ReplicaReader::find(InodeId directory, std::string_view name) {
  const MutexLock lock(mutex_);
  if (replica_ == nullptr) return std::unexpected(EIO);
  const TreeName* const found = replica_->names.find(directory, name);
  return found == nullptr ? std::unexpected(ENOENT) : describe(found->inode);
}

OrErrno<struct stat> ReplicaReader::status(InodeId inode) {
  const MutexLock lock(mutex_);
  return describe(inode);
}

OrErrno<std::string> ReplicaReader::read_link(InodeId inode) {
  const MutexLock lock(mutex_);
  if (const auto found = describe(inode); !found) return std::unexpected(found.error());
  return replica_->inodes.target(inode);
}

OrErrno<std::string> ReplicaReader::read(InodeId inode, std::uint64_t offset, std::size_t size) {
  const MutexLock lock(mutex_);
  const OrErrno<struct stat> found = describe(inode);
  if (!found) return std::unexpected(found.error());
  const auto end = static_cast<std::uint64_t>(found->st_size);
  if (offset >= end) return std::string();
  OrObstacle<std::string> bytes =
      replica_->blocks.read(inode, offset, std::min<std::uint64_t>(size, end - offset));
  if (!bytes) return std::unexpected(EIO);
  return std::move(*bytes);
}

OrErrno<std::vector<std::string>> ReplicaReader::names(InodeId directory) {
  const MutexLock lock(mutex_);
  if (replica_ == nullptr) return std::unexpected(EIO);
  std::vector<std::string> all;
  for (const TreeName* each = replica_->names.newest_in(directory); each != nullptr;
       each = replica_->names.newest_in(directory, each->position))
    all.push_back(each->name);
  return all;
}

}  // namespace quorate::volume
