// The operations of VolumeTree on the bytes of one file, under the tree's lock.
#pragma once

#include "clients/volume/tree/owned_tree.hpp"

namespace quorate::volume {

class FileContents {
 public:
  FileContents(OwnedTree& tree, TreeInode& inode) : tree_(tree), inode_(inode) {}

  OrObstacle<std::string> read(std::uint64_t offset, std::size_t size);
  OrObstacle<std::size_t> write(std::uint64_t offset, std::string_view bytes,
                                std::optional<std::uint64_t> wal_commit_end,
                                const WriteHints& hints);
  OrObstacle<void> resize(std::uint64_t size);
  OrObstacle<void> allocate(int mode, std::uint64_t offset, std::uint64_t size);
  OrObstacle<std::uint64_t> seek(std::uint64_t offset, int whence);

 private:
  OrObstacle<void> check_type() const;
  // Whether the file may change now, and grow to contain the range.
  OrObstacle<void> check_change(std::uint64_t offset, std::uint64_t size) const;
  OrObstacle<void> zero(std::uint64_t offset, std::uint64_t end);

  OwnedTree& tree_;
  TreeInode& inode_;
};

}  // namespace quorate::volume
