// Makes system calls on the files of this host's own mount. A process that waits for its own file
// system could not be killed, so a helper process makes them. It ends with this one.
//
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "base/util/error.hpp"
#include "base/util/waiting.hpp"
#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

// The first argument of the helper. The mounted directory follows.
inline constexpr const char* kFileHelperArgument = "--write-mappings";

// The helper's main function. Returns its exit code.
int run_file_helper(const char* directory);

// From the volume's top. Returns "." for a file without a name.
std::string path_in_tree(VolumeTree& tree, InodeId inode);

class FileHelper {
 public:
  enum class Job : std::uint8_t {
    // Waits until the tree has the changed pages of the file's mappings.
    write_back,
    // Has the kernel forget the file's pages, but for those that are mapped or changed.
    evict,
    // Makes SQLite rebuild this WAL index, and so read the WAL again.
    spoil_wal_index,
  };

  // Error: io_error.
  Result<void> start(const std::filesystem::path& directory);
  // Call it only while no job is under way.
  bool has_ended() const;
  // Begins the write-back of all files, and does not wait.
  void begin_write_back() const;
  // Returns 0 or an errno.
  int run(Job job, InodeId inode, const std::string& path, SteadyTime deadline) const;

 private:
  int socket_ = -1;
};

}  // namespace quorate::volume
