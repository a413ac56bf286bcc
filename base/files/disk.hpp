// The files under a node's log and snapshots: those of the system or, in the simulator, those of a
// disk that loses, tears and corrupts whatever was not made durable (tests/sim/sim_disk.hpp). The
// same code runs on both.
//
// Threads: files may be opened from any thread; an open file is used by one thread at a time. All
// calls block. Errors: disk_full, io_error.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

class DiskFile {
 public:
  virtual ~DiskFile() = default;

  virtual Result<std::uint64_t> size() const = 0;
  // Reads up to `size` bytes from offset `at`; fewer only at the end of the file.
  virtual Result<void> read(std::uint64_t at, std::size_t size, std::string& bytes) const = 0;
  // Writes the parts one after the other.
  virtual Result<void> write(std::uint64_t at, std::span<const std::string_view> parts) = 0;
  Result<void> write(std::uint64_t at, std::string_view bytes) {
    return write(at, std::span(&bytes, 1));
  }
  // Takes the disk space for this range, so that writing there cannot fail for lack of it. Content
  // and size stay as they are. Does nothing on a file system that cannot do this.
  virtual Result<void> allocate(std::uint64_t at, std::uint64_t size) = 0;
  // Makes content and size durable. After a failure, the state of the disk is unknown: the system
  // may drop unwritten data while it still shows it to readers. Only writing the data again, and
  // syncing that, makes it durable.
  virtual Result<void> sync() = 0;
  // The system's file descriptor; -1 if there is none.
  virtual int descriptor() const { return -1; }
};

class Disk {
 public:
  enum class Access {
    read,
    // Keeps existing content; creates the file if it does not exist.
    write,
    // Truncates existing content; creates the file if it does not exist.
    start_over,
  };

  virtual ~Disk() = default;

  virtual Result<std::unique_ptr<DiskFile>> open(const std::filesystem::path& path,
                                                 Access access) = 0;
  // Returns nullopt if the file does not exist.
  virtual std::optional<std::uint64_t> size_of(const std::filesystem::path& path) = 0;
  // Returns the names in a directory.
  virtual Result<std::vector<std::string>> list(const std::filesystem::path& directory) = 0;
  virtual Result<void> rename(const std::filesystem::path& from,
                              const std::filesystem::path& to) = 0;
  // Succeeds if the file does not exist.
  virtual Result<void> remove(const std::filesystem::path& path) = 0;
  // Makes the names in the directory durable.
  virtual Result<void> sync_directory(const std::filesystem::path& directory) = 0;
  // Creates the directory if necessary, and locks all others out of it for as long as the result
  // exists. Also fails with io_error if the directory is in use.
  virtual Result<std::shared_ptr<void>> lock_directory(const std::filesystem::path& directory) = 0;
};

// The disk of the operating system.
Disk& system_disk();

}  // namespace quorate
