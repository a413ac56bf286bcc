// Sorts log entries by database into files, so that the log is downloaded once and the databases
// are then rebuilt one at a time. Blocks; not thread-safe.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "base/util/error.hpp"
#include "core/consensus/types.hpp"

namespace quorate {

// Fails with disk_full unless the disk of this directory can take so many bytes and still has room
// for a node.
Result<void> check_room_to_restore(const std::filesystem::path& directory, std::uint64_t bytes);

class EntrySpool {
 public:
  // The directory must exist, and have no other spool.
  explicit EntrySpool(std::filesystem::path directory) : directory_(std::move(directory)) {}
  // Removes its files.
  ~EntrySpool();
  EntrySpool(const EntrySpool&) = delete;
  EntrySpool& operator=(const EntrySpool&) = delete;

  // Errors: io_error, disk_full.
  Result<void> add(const Entry& entry);
  // Passes on the entries of one database, a few megabytes at a time, and then forgets them.
  // Errors: io_error, corrupt, and those of `take`.
  Result<void> drain(DatabaseId id,
                     const std::function<Result<void>(std::span<const Entry>)>& take);

 private:
  struct Spooled {
    // The size of each frame in its file.
    std::vector<std::size_t> frames;
    // The entries that follow those.
    std::vector<Entry> entries;
  };

  Result<void> write_all();
  std::filesystem::path path_of(DatabaseId id) const;

  const std::filesystem::path directory_;
  std::map<DatabaseId, Spooled> databases_;
  std::size_t bytes_in_memory_ = 0;
};

}  // namespace quorate
