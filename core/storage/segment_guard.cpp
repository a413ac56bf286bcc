#include "core/storage/segment_guard.hpp"

#include <sys/stat.h>

#include <cerrno>

#include "base/files/file.hpp"

namespace quorate {
namespace {

// As many as a log usually retains at most.
constexpr std::size_t kMostOpenSegments = 64;
constexpr std::size_t kSavedChunkBytes = 1024UL * 1024;

Result<void> save_segment(const DiskFile& from, const std::filesystem::path& path) {
  const auto to = system_disk().open(path, Disk::Access::start_over);
  if (!to) return fail(to);
  std::string bytes;
  for (std::uint64_t at = 0;; at += bytes.size()) {
    if (auto read = from.read(at, kSavedChunkBytes, bytes); !read) return read;
    if (bytes.empty()) return (*to)->sync();
    if (auto written = (*to)->write(at, bytes); !written) return written;
  }
}

}  // namespace

Result<void> SegmentGuard::add(const std::filesystem::path& path) {
  auto file = system_disk().open(path, Disk::Access::read);
  if (!file) return fail(file);
  struct stat status{};
  const int descriptor = (*file)->descriptor();
  if (descriptor < 0 || ::fstat(descriptor, &status) != 0) return file_error("measure", path);
  segments_.push_back({.path = path, .inode = status.st_ino, .file = std::move(*file)});
  if (segments_.size() > kMostOpenSegments)
    segments_[segments_.size() - kMostOpenSegments - 1].file.reset();
  return {};
}

// Asking for the file's times too would make the kernel update them with the next write.
Result<void> SegmentGuard::check(const Segment& segment) {
  struct statx status{};
  const bool is_found = ::statx(AT_FDCWD, segment.path.c_str(), 0, STATX_INO, &status) == 0;
  // Some network file systems keep a file's number only while it is open.
  const bool is_same = !segment.file || status.stx_ino == segment.inode;
  // Other errors say nothing about the file.
  if (is_found ? is_same : errno != ENOENT && errno != ENOTDIR) return {};
  return fail(ErrorCode::io_error,
              "The file " + segment.path.string() + " has been removed, renamed or replaced.");
}

Result<void> SegmentGuard::check_all() const {
  for (const Segment& segment : segments_) {
    if (auto in_place = check(segment); !in_place) return in_place;
  }
  return {};
}

Result<void> SegmentGuard::copy_to(const std::filesystem::path& directory) const {
  for (const Segment& segment : segments_) {
    std::shared_ptr<DiskFile> file = segment.file;
    if (!file && !check(segment)) continue;
    if (!file) {
      auto opened = system_disk().open(segment.path, Disk::Access::read);
      if (!opened) return fail(opened);
      file = std::move(*opened);
    }
    if (auto saved = save_segment(*file, directory / segment.path.filename()); !saved) return saved;
  }
  return sync_directory(directory);
}

}  // namespace quorate
