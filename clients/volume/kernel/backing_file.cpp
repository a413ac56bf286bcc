#include "clients/volume/kernel/backing_file.hpp"

#include <sys/ioctl.h>
#include <sys/stat.h>

#include <cerrno>

namespace quorate::volume {
namespace {

// Debian 12's <linux/fuse.h> lacks these.
struct BackingMap {
  std::int32_t descriptor = -1;
  std::uint32_t flags = 0;
  std::uint64_t padding = 0;
};
constexpr unsigned long kOpenBacking = _IOW(229, 1, BackingMap);
constexpr unsigned long kCloseBacking = _IOW(229, 2, std::uint32_t);

}  // namespace

OrErrno<std::shared_ptr<BackingFile>> BackingFile::create(VolumeTree& tree, InodeId inode,
                                                          int device) {
  auto backing = std::make_shared<BackingFile>(tree.cache_directory(), device);
  if (!backing->file_.is_open()) return std::unexpected(errno);
  const BackingMap map{.descriptor = backing->file_.descriptor()};
  backing->id_ = ::ioctl(device, kOpenBacking, &map);
  if (backing->id_ <= 0) return std::unexpected(errno);
  for (std::uint64_t at = 0;; at += kMaxWriteBytes) {
    const OrErrno<std::string> bytes = tree.read(inode, at, kMaxWriteBytes);
    if (!bytes) return std::unexpected(bytes.error());
    if (bytes->empty()) return backing;
    if (auto written = backing->write(at, *bytes); !written)
      return std::unexpected(written.error());
  }
}

BackingFile::~BackingFile() {
  if (id_ > 0) ::ioctl(device_, kCloseBacking, &id_);
}

OrErrno<std::uint64_t> BackingFile::size() const {
  struct stat status = {};
  if (::fstat(file_.descriptor(), &status) != 0) return std::unexpected(errno);
  return status.st_size;
}

OrErrno<std::string> BackingFile::read(std::uint64_t offset, std::size_t size) const {
  std::string bytes;
  if (!read_at(file_, offset, size, bytes)) return std::unexpected(errno);
  return bytes;
}

OrErrno<void> BackingFile::write(std::uint64_t offset, std::string_view bytes) const {
  const ssize_t count =
      ::pwrite(file_.descriptor(), bytes.data(), bytes.size(), static_cast<off_t>(offset));
  if (count >= 0 && count < std::ssize(bytes)) return std::unexpected(ENOSPC);
  return errno_unless(count >= 0);
}

OrErrno<void> BackingFile::resize(std::uint64_t size) const {
  return errno_unless(::ftruncate(file_.descriptor(), static_cast<off_t>(size)) == 0);
}

OrErrno<void> BackingFile::allocate(int mode, std::uint64_t offset, std::uint64_t size) const {
  return errno_unless(::fallocate(file_.descriptor(), mode, static_cast<off_t>(offset),
                                  static_cast<off_t>(size)) == 0);
}

}  // namespace quorate::volume
