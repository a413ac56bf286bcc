// Notices when the segments of a log are removed, renamed or replaced while it is in use. It keeps
// the latest ones open, so that they can still be saved then.
//
// Threads: the log's. Blocks.
#pragma once

#include <sys/types.h>

#include <deque>
#include <filesystem>
#include <memory>

#include "base/files/disk.hpp"

namespace quorate {

class SegmentGuard {
 public:
  // Segments are added at the end, and dropped at the front. Errors: io_error.
  Result<void> add(const std::filesystem::path& path);
  void drop_first() { segments_.pop_front(); }

  // Error: io_error, if the path of a segment no longer leads to it. Each takes one system call.
  Result<void> check_last() const { return check(segments_.back()); }
  Result<void> check_all() const;

  // Copies the segments into this directory, durably. Leaves out those that are neither open nor in
  // place. Errors: disk_full, io_error.
  Result<void> copy_to(const std::filesystem::path& directory) const;

 private:
  struct Segment {
    std::filesystem::path path;
    ino_t inode = 0;
    // Null for all but the latest.
    std::shared_ptr<DiskFile> file;
  };

  static Result<void> check(const Segment& segment);

  std::deque<Segment> segments_;
};

}  // namespace quorate
