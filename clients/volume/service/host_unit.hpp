// The instance of the packaged quorate-run@.service that `--service` sets up for one volume: a file
// with its login, and a drop-in with its command line.
//
// Threads: any. Calls block.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "clients/cpp/api_client.hpp"

namespace quorate::volume {

struct UnitSettings {
  std::filesystem::path directory;
  // What follows `quorate`.
  std::vector<std::string> arguments;
  // Empty for systemd's default.
  std::filesystem::path working_directory = {};
  // Docker then starts no container at boot before the host watches it.
  bool precedes_docker = false;
};

class HostUnit {
 public:
  explicit HostUnit(std::string volume) : volume_(std::move(volume)) {}

  std::string name() const { return "quorate-run@" + volume_ + ".service"; }
  std::filesystem::path usual_cache() const { return "/var/cache/quorate/run-" + volume_; }

  // Error: precondition_failed, without root, systemd or the package, or if the instance has been
  // set up in another way.
  Result<void> check_available() const;
  // Returns nullopt unless install() has set it up.
  std::optional<std::filesystem::path> installed_directory() const;

  // Whether its host runs, and has these settings already.
  bool runs_with(const UnitSettings& settings) const;
  // Starts it now, or again, and at every boot. Returns what the host then reports.
  Result<std::string> install(const UnitSettings& settings, const ClientOptions& login) const;
  Result<void> stop() const;
  // Removes what install() has written.
  Result<void> remove() const;

 private:
  std::filesystem::path login_file() const { return "/etc/quorate/run-" + volume_ + ".env"; }
  std::filesystem::path drop_in() const;
  Result<std::string> await_report() const;

  const std::string volume_;
};

}  // namespace quorate::volume
