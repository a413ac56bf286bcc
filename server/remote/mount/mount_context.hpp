// What all databases of a mount share.
//
// Threads: any. It lives as long as the process.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

#include "server/remote/mount/bare_directory.hpp"
#include "server/remote/mount/helper_job.hpp"
#include "server/remote/mount/mount_lease.hpp"

namespace quorate::mount {

enum class MountMode : std::uint8_t { shared, read_only, exclusive };

struct MountContext {
  ClusterClient& link;
  MountLease& lease;
  // See HelperPool::run().
  std::function<Result<void>(const HelperJob&, std::uint64_t bytes)> run_helper;
  const BareDirectory& bare_directory;
  MountMode mode = MountMode::shared;
  bool has_linearizable_reads = false;
  // Both are absolute.
  std::filesystem::path directory;
  std::filesystem::path cache;
  // Is told when the open files of a database begin to fail for good. Must not block.
  std::function<void()> on_end;
};

}  // namespace quorate::mount
