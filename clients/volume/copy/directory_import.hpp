// `quorate run --import`: copies a directory into a new volume, verifies it against what the
// cluster has, and sets the originals aside. It can be killed at any point, and repeated.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "clients/cpp/api_client.hpp"

namespace quorate::volume {

// Creates the volume, or fails unless this machine may import it.
using ClaimImport = std::function<Result<void>()>;

struct ImportOptions {
  std::string name;
  // Canonical. No volume is mounted on it.
  std::filesystem::path directory;
  // As for VolumeCache::open(). The caller does not have it open.
  std::filesystem::path cache;
  std::chrono::milliseconds lease;
  // See LinkRules.
  std::vector<std::string> local_patterns = {};
  // If given, it is called first, checks the links in its own way, and may add files once it has
  // called `claim`. A complete volume does without it.
  std::function<Result<void>(const ClaimImport& claim)> gather = {};
};

// Blocks, and owns the volume meanwhile under a lease of its own. No thread outlives the call.
// Precondition: has_files(). After a success, that is false, and the volume is complete.
Result<void> import_directory(ApiClient& server, const ImportOptions& options);

}  // namespace quorate::volume
