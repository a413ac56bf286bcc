// What a helper does: it is one more SQLite connection through the mount, so that no cache and no
// WAL index is ever changed behind SQLite's back. It is a process of its own, because a FUSE server
// that has its own files open cannot be killed.
#pragma once

#include <cstdint>
#include <string>

#include "base/util/error.hpp"

namespace quorate::mount {

// The argument with which the program is a helper, and the descriptor of its socket.
inline constexpr const char* kHelperCommand = "mount-helper";
inline constexpr int kHelperSocket = 0;
inline constexpr std::size_t kMostHelperMessageBytes = 16UL * 1024;

struct HelperJob {
  // Its path in the mount.
  std::string database;
  // The file of the StagedPages to commit. Empty for a checkpoint.
  std::string staged = {};
  std::uint32_t page_count = 0;
};

std::string encode(const HelperJob& job);

// Errors: those of SQLite.
Result<void> run_job(const HelperJob& job);

// Runs the jobs that arrive on the socket until that is closed, and returns the exit code. It
// responds to each with `+`, or with `-` and what has failed.
int run_helper();

}  // namespace quorate::mount
