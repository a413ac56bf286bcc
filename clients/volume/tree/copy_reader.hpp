// Reads the files of a host's copy without the kernel, on a standby as on an owner.
//
// Threads: any. Calls wait for the cache's disk.
#pragma once

#include <sys/stat.h>

#include <filesystem>
#include <string>
#include <vector>

#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

class CopyReader {
 public:
  virtual ~CopyReader() = default;

  // As those of VolumeTree. The status has at least the id, the mode, the size and the change time.
  virtual OrErrno<struct stat> find(InodeId directory, std::string_view name) = 0;
  virtual OrErrno<struct stat> status(InodeId inode) = 0;
  virtual OrErrno<std::string> read_link(InodeId inode) = 0;
  virtual OrErrno<std::string> read(InodeId inode, std::uint64_t offset, std::size_t size) = 0;
  // Without "." and "..".
  virtual OrErrno<std::vector<std::string>> names(InodeId directory) = 0;

  // Paths begin at the volume's top. These follow the relative links that stay within it.
  OrErrno<struct stat> status_at(const std::filesystem::path& path);
  // A missing file is empty, and a larger one gives EFBIG.
  OrErrno<std::string> read_file(const std::filesystem::path& path, std::size_t max_bytes);
};

class TreeReader final : public CopyReader {
 public:
  // The tree outlives it.
  explicit TreeReader(VolumeTree& tree) : tree_(tree) {}

  OrErrno<struct stat> find(InodeId directory, std::string_view name) override {
    return tree_.find(directory, name);
  }
  OrErrno<struct stat> status(InodeId inode) override { return tree_.status(inode); }
  OrErrno<std::string> read_link(InodeId inode) override { return tree_.read_link(inode); }
  OrErrno<std::string> read(InodeId inode, std::uint64_t offset, std::size_t size) override {
    return tree_.read(inode, offset, size);
  }
  OrErrno<std::vector<std::string>> names(InodeId directory) override;

 private:
  VolumeTree& tree_;
};

}  // namespace quorate::volume
