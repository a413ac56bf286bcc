// Has the kernel write changed pages of shared mappings to the tree. By itself, it does that only
// at msync(), when a mapping ends, and after half a minute.
//
// Threads: one at a time.
#pragma once

#include "base/util/error.hpp"
#include "base/util/waiting.hpp"
#include "clients/volume/kernel/file_helper.hpp"
#include "clients/volume/kernel/volume_calls.hpp"

namespace quorate::volume {

class MappingWriter {
 public:
  // Both outlive it.
  MappingWriter(VolumeCalls& calls, const FileHelper& helper) : calls_(calls), helper_(helper) {}

  // Begins a write-back if one is due, and does not wait. Call it many times per second.
  // Error: the helper was killed.
  Result<void> tend();
  // Returns once the tree has all pages that were changed before the call. Error: io_error, which
  // names the first file that may lack some.
  Result<void> finish(SteadyTime deadline);

 private:
  // Returns 0 or an errno.
  int write_file(InodeId inode, SteadyTime deadline) const;

  VolumeCalls& calls_;
  const FileHelper& helper_;
  SteadyTime due_;
};

}  // namespace quorate::volume
