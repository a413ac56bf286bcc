// A workload's own way to hold its output until the changes before it are committed.
//
// Threads: any. Only claim_bypass() blocks, for a few seconds at most.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <memory>

#include "clients/volume/kernel/sync_mode.hpp"

namespace quorate::volume {

class HeldOutput {
 public:
  virtual ~HeldOutput() = default;

  // Which calls of this thread must wait now. In any doubt, all do.
  virtual SyncMode mode_of(pid_t thread) const = 0;
  // Returns null unless a WAL that the thread opens may bypass FUSE. While the claim lasts, the
  // thread's output stays held, or it is killed.
  virtual std::shared_ptr<void> claim_bypass(pid_t thread) = 0;
  // Precedes the binding of a socket in this directory of the volume, which itself is "/".
  virtual void prepare_socket(const std::filesystem::path& directory) = 0;

  // As those of HostedApplication.
  virtual void note_commit() const = 0;
  virtual bool has_responses() const = 0;
};

}  // namespace quorate::volume
