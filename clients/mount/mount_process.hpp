// The life of a mount: it waits until it owns its databases if it is exclusive, mounts them, runs
// its command, and stops.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "clients/cpp/api_client.hpp"
#include "clients/mount/mount_context.hpp"

namespace quorate::mount {

struct MountOptions {
  std::filesystem::path directory;
  // Empty: below the user's cache directory.
  std::filesystem::path cache = {};
  MountMode mode = MountMode::shared;
  bool has_linearizable_reads = false;
  // Empty: all that the login may use.
  std::set<std::string> databases = {};
  std::set<uid_t> users = {};
  fuse::Millis lease = fuse::kDefaultLease;
  // May be empty.
  std::vector<std::string> command = {};
};

// Ends the process, with the command's exit code if that has ended by itself.
[[noreturn]] void run_mount(ApiClient& server, MountOptions options);

}  // namespace quorate::mount
