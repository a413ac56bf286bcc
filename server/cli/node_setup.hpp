// Turns this machine into a node, for `quorate cluster init` and `join`: chooses its files and
// addresses, writes its keys and settings, and starts it. Blocks. Errors say what to do.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "config/loader.hpp"
#include "config/setting_values.hpp"
#include "core/cluster/membership.hpp"
#include "server/cli/node_service.hpp"
#include "server/cli/serve_command.hpp"
#include "server/tls/certificate_authority.hpp"

namespace quorate {

// Empty texts stand for options that were not given.
struct SetupFlags {
  std::vector<std::string> addresses;
  std::string listen;
  std::string peer_listen;
  std::string data_directory;
  std::string config;
  std::string node;
  std::string mode;
  bool is_witness = false;
  bool is_service = false;
  // As in ConfigSources.
  std::map<std::string, std::string> environment;
};

// Values by the names of settings.
using SetupSettings = std::map<std::string, std::vector<std::string>>;

class NodeSetup {
 public:
  // `origin` tells one use of the command from others. Changes nothing.
  static Result<NodeSetup> plan(SetupFlags flags, const std::string& origin);

  // Whether the same command has already set the node up, so that it only has to start.
  bool is_done() const { return is_done_; }

  // Checks all that could fail later, and creates the directories. `find_address` is called unless
  // the options name one.
  Result<void> prepare(const std::function<Result<std::string>()>& find_address);

  // These require prepare().
  const std::vector<std::string>& hosts() const { return hosts_; }
  SetupSettings settings(const NodeId& node) const;
  // Where this machine reaches the node's HTTP API.
  std::string local_url() const;
  // Warns if the configuration file alone keeps the HTTP API from other machines.
  void warn_if_nobody_can_join() const;
  // Fails if the node has a loopback address only because it listens there, and the host is another
  // machine.
  Result<void> check_reachable_from(const std::string& host) const;

  Result<void> write_keys(const CertificateAuthority& authority, const std::string& private_key,
                          const std::string& certificate) const;
  // Appends them to what the configuration file has.
  Result<void> write_settings(const SetupSettings& settings) const;
  // Removes the keys and the files of a node that never had a client.
  void remove_node(const NodeId& node) const;

  // Runs the server in this process, with the configuration file and these further settings.
  // Returns the exit code.
  int serve(const SetupSettings& further, const TakeFirstAdmin& take_first_admin,
            const SettingsChange* restored = nullptr) const;
  // Starts the service, or else serves.
  int start(const TakeFirstAdmin& take_first_admin = {}) const;

  const SetupFlags& flags() const { return flags_; }
  const std::filesystem::path& config_file() const { return config_; }
  // Beside the configuration file, where users can read it.
  std::filesystem::path ca_file() const;
  // The command that starts the node again.
  std::string restart_command() const;

 private:
  std::vector<std::filesystem::path> key_files() const;
  Result<void> check_unused() const;
  Result<void> choose_addresses(const std::function<Result<std::string>()>& find_address);
  ConfigSources sources(const SetupSettings& further) const;

  SetupFlags flags_;
  std::optional<NodeService> service_;
  std::filesystem::path directory_;
  std::filesystem::path config_;
  // The comment above the settings in the configuration file.
  std::string heading_;
  // What the user has chosen in that file.
  GivenSettings given_;
  bool is_listen_from_file_ = false;
  bool is_done_ = false;
  std::vector<std::string> hosts_;
  ListenAddress listen_;
  ListenAddress peer_listen_;
};

// Prints the error, and returns the exit code.
int report_setup_failure(const Error& error);

}  // namespace quorate
