// Has the kernel write changed pages of shared mappings to the tree. By itself, it does that only
// at msync(), when a mapping ends, and after half a minute. A process that waits for its own file
// system could not be killed, so a helper process makes the calls. It ends with this one.
//
// Threads: one at a time.
#pragma once

#include <chrono>
#include <filesystem>

#include "clients/volume/kernel/volume_calls.hpp"
#include "core/util/error.hpp"
#include "core/util/waiting.hpp"

namespace quorate::volume {

// The first argument of the helper. The mounted directory follows.
inline constexpr const char* kMappingWriterArgument = "--write-mappings";

// The helper's main function. Returns its exit code.
int run_mapping_writer(const char* directory);

class MappingWriter {
 public:
  // `calls` outlives it.
  explicit MappingWriter(VolumeCalls& calls) : calls_(calls) {}

  // Error: io_error.
  Result<void> start(const std::filesystem::path& directory);
  // Begins a write-back if one is due, and does not wait. Call it many times per second.
  // Error: the helper was killed.
  Result<void> tend();
  // Returns once the tree has all pages that were changed before the call. Error: io_error, which
  // names the first file that may lack some.
  Result<void> finish(SteadyTime deadline);

 private:
  // These return 0 or an errno.
  int write_file(InodeId inode, SteadyTime deadline) const;
  int ask_helper(InodeId inode, const std::string& path, SteadyTime deadline) const;

  VolumeCalls& calls_;
  int socket_ = -1;
  SteadyTime due_;
};

}  // namespace quorate::volume
