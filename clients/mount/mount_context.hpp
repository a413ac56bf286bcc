// What all databases of a mount share.
//
// Threads: any. It lives as long as the process.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>

#include "clients/fuse/mount_lease.hpp"
#include "clients/mount/bare_directory.hpp"
#include "clients/mount/helper_job.hpp"

namespace quorate::mount {

enum class MountMode : std::uint8_t { shared, read_only, exclusive };

struct MountContext {
  ClusterClient& link;
  fuse::MountLease& lease;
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
