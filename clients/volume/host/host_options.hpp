// What `quorate run` is asked to do.
#pragma once

#include <csignal>
#include <filesystem>
#include <memory>

#include "clients/fuse/mount_lease.hpp"
#include "clients/volume/address/ip_address.hpp"
#include "clients/volume/copy/directory_import.hpp"
#include "clients/volume/host/exit_log.hpp"
#include "clients/volume/host/failure_streak.hpp"
#include "clients/volume/relay/response_relay.hpp"
#include "clients/volume/kernel/sync_mode.hpp"

namespace quorate::volume {

struct Supervision {
  bool restarts = false;
  // Empty for no checks. They require `restarts`.
  std::string health_url = {};
  int stop_signal = SIGTERM;
  // If it is given, it also limits a stop of the host.
  std::optional<std::chrono::milliseconds> stop_timeout = {};
};

struct HostOptions {
  std::string name = {};
  std::filesystem::path directory = {};
  // Empty for one in the user's cache directory.
  std::filesystem::path cache = {};
  fuse::Millis lease = fuse::kDefaultLease;
  bool imports = false;
  // See ImportOptions.
  std::function<Result<void>(const std::filesystem::path& directory, const ClaimImport& claim)>
      gather = {};
  SyncMode sync = SyncMode::commit;
  RelayOptions relay = {};
  std::vector<std::string> local_patterns = {};
  // Empty to mount only.
  std::vector<std::string> command = {};
  Supervision supervision = {};
  std::optional<IpAddress> floating_address = {};
  // Empty for none.
  std::string takeover_program = {};
  // Set if the working directory is in the volume, so that the command must enter it again.
  std::filesystem::path working_directory = {};
  // See StandbyOptions.
  bool yields = false;
  FailureStreak failures = {};
  std::shared_ptr<ExitLog> exits = std::make_shared<ExitLog>();
  // See OwnerWatch::Link.
  fuse::Millis stays_stuck_until{0};
};

}  // namespace quorate::volume
