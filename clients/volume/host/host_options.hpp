// What `quorate run` is asked to do.
#pragma once

#include <filesystem>

#include "clients/child/supervised_command.hpp"
#include "clients/fuse/mount_lease.hpp"
#include "clients/volume/address/ip_address.hpp"
#include "clients/volume/copy/directory_import.hpp"
#include "clients/volume/kernel/sync_mode.hpp"
#include "clients/volume/relay/response_relay.hpp"

namespace quorate::volume {

struct HostOptions {
  std::string name = {};
  std::filesystem::path directory = {};
  // Empty for one in the user's cache directory.
  std::filesystem::path cache = {};
  fuse::Millis lease = fuse::kDefaultLease;
  bool imports = false;
  // See ImportOptions.
  std::function<Result<void>(const HostOptions& host, const ClaimImport& claim)> gather = {};
  // The workload's share of StoredOptions::essentials.
  std::vector<std::string> workload_essentials = {};
  SyncMode sync = SyncMode::commit;
  // The workload's HeldOutput excuses calls that would wait by `sync`.
  bool holds_packets = false;
  RelayOptions relay = {};
  std::vector<std::string> local_patterns = {};
  // Empty to mount only.
  std::vector<std::string> command = {};
  child::Supervision supervision = {};
  std::optional<IpAddress> floating_address = {};
  // Empty for none.
  std::string takeover_program = {};
  // Set if the working directory is in the volume, so that the command must enter it again.
  std::filesystem::path working_directory = {};
};

}  // namespace quorate::volume
