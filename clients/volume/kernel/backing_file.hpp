// A file without a name in the cache, which the kernel reads and writes in place of a volume's.
// This is FUSE passthrough: https://docs.kernel.org/filesystems/fuse-passthrough.html
//
// Threads: any.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>

#include "base/files/file.hpp"
#include "clients/volume/tree/volume_tree.hpp"
#include "engines/sqlite/format/wal_file.hpp"

namespace quorate::volume {

class BackingFile {
 public:
  // It gets the bytes of the tree's file. `device` is the descriptor of /dev/fuse.
  static OrErrno<std::shared_ptr<BackingFile>> create(VolumeTree& tree, InodeId inode, int device);
  BackingFile(const std::filesystem::path& directory, int device)
      : file_(directory, O_TMPFILE | O_RDWR), device_(device) {}
  ~BackingFile();
  BackingFile(const BackingFile&) = delete;
  BackingFile& operator=(const BackingFile&) = delete;

  // For the reply to an open request.
  int id() const { return id_; }
  OrErrno<std::uint64_t> size() const;
  OrErrno<std::string> read(std::uint64_t offset, std::size_t size) const;
  OrErrno<void> write(std::uint64_t offset, std::string_view bytes) const;
  OrErrno<void> resize(std::uint64_t size) const;
  OrErrno<void> allocate(int mode, std::uint64_t offset, std::uint64_t size) const;

 private:
  const File file_;
  const int device_;
  int id_ = 0;
};

}  // namespace quorate::volume
