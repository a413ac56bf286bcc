// The command line of `quorate run`.
#pragma once

#include <CLI/CLI.hpp>

#include "clients/cpp/client_command.hpp"
#include "clients/volume/compose/compose_options.hpp"

namespace quorate {

struct RunFlags : ServerFlags {
  volume::HostOptions host;
  std::string directory;
  std::string cache;
  std::string sync = "commit";
  std::vector<std::string> ports;
  std::uint32_t lease_ms = fuse::kDefaultLease.count();
  bool is_service = false;
  bool is_compose = false;
  volume::ComposeOptions compose;
};

std::map<std::string, volume::SyncMode> sync_modes();

// All but those of the server. `flags` outlives the command.
void add_run_flags(CLI::App& command, RunFlags& flags);

}  // namespace quorate
