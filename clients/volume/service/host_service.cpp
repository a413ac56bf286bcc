#include "clients/volume/service/host_service.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <iostream>

#include "clients/cpp/database_list.hpp"
#include "clients/volume/address/floating_address.hpp"
#include "clients/volume/compose/accepted_outside.hpp"
#include "clients/volume/copy/directory_import.hpp"
#include "clients/volume/copy/originals.hpp"
#include "clients/volume/host/directory_guard.hpp"
#include "clients/volume/host/host_preparation.hpp"
#include "clients/volume/host/options_watch.hpp"
#include "clients/volume/host/path_checks.hpp"
#include "clients/volume/host/volume_opening.hpp"
#include "clients/volume/service/host_login.hpp"
#include "clients/volume/service/host_unit.hpp"
#include "clients/volume/service/shared_options.hpp"

namespace quorate::volume {
namespace {

// The running host has the directory and the cache.
Result<void> check_change(const std::filesystem::path& installed, HostOptions& options) {
  if (!is_same_place(options.directory, installed)) {
    return fail(ErrorCode::precondition_failed,
                "This machine hosts " + options.name + " on " + installed.string() +
                    ". To change that, first run `quorate volume leave`.");
  }
  options.directory = installed;
  return check_host_paths(options);
}

Result<void> check_cluster_and_address(ApiClient& server, const HostOptions& options) {
  if (auto reached = server.send("GET", "/v1/databases?limit=1"); !reached) return fail(reached);
  if (!options.floating_address) return {};
  return check_address_is_free(*options.floating_address, server.cluster(), options.name,
                               options.lease);
}

Result<void> take_directory(ApiClient& server, const HostOptions& options) {
  const Result<bool> hides = hides_files(options.directory);
  if (!hides) return fail(hides);
  return *hides ? import_directory(server, import_options_of(options)) : Result<void>();
}

UnitSettings unit_settings_of(const HostOptions& options,
                              const std::vector<std::string>& arguments) {
  UnitSettings settings{.directory = options.directory,
                        .arguments = {"run", "--cache", options.cache}};
  std::vector<std::string>& all = settings.arguments;
  all.insert(all.end(), arguments.begin(), arguments.end());
  all.insert(all.end(), {options.name, options.directory});
  std::error_code ignored;
  if (!options.working_directory.empty()) {
    // It exists only while the volume is mounted.
    if (!options.command.empty())
      all.insert(all.end(), {"--", "env", "-C", options.working_directory});
  } else if (!options.command.empty() || !options.takeover_program.empty()) {
    settings.working_directory = std::filesystem::current_path(ignored);
    if (!options.command.empty()) all.emplace_back("--");
  }
  all.insert(all.end(), options.command.begin(), options.command.end());
  return settings;
}

StoredOptions stored_options_of(const HostOptions& options, const UnitSettings& settings) {
  // See unit_settings_of(). The volume exists when another machine uses them.
  StoredOptions stored{.arguments = {settings.arguments.begin() + 3, settings.arguments.end()},
                       .essentials = essentials_of(options),
                       .working_directory = settings.working_directory};
  if (options.imports) stored.arguments.erase(std::ranges::find(stored.arguments, "--import"));
  return stored;
}

void print_advice(const std::string& advice) {
  if (!advice.empty()) std::cout << advice << "\n";
}

}  // namespace

Result<void> install_host_service(ApiClient& server, HostOptions options,
                                  const std::vector<std::string>& arguments,
                                  const ComposeOptions* compose) {
  const HostUnit unit(options.name);
  if (auto available = unit.check_available(); !available) return available;
  if (options.directory.native().contains('\n'))
    return fail(ErrorCode::precondition_failed,
                "--service requires a directory without a line break.");
  std::error_code ignored;
  options.cache = options.cache.empty() ? unit.usual_cache()
                                        : std::filesystem::absolute(options.cache, ignored);
  const std::optional<std::filesystem::path> installed = unit.installed_directory();
  if (auto checked = installed ? check_change(*installed, options) : prepare_host(server, options);
      !checked)
    return checked;
  UnitSettings settings = unit_settings_of(options, arguments);
  settings.precedes_docker = compose != nullptr;
  if (unit.runs_with(settings)) {
    std::cout << "The service " << unit.name() << " runs with these options already.\n";
    print_advice(share_options(server, options.name, stored_options_of(options, settings)));
    return {};
  }
  if (auto free = check_cluster_and_address(server, options); !free) return free;
  if (!installed) {
    if (auto taken = take_directory(server, options); !taken) return taken;
  } else if (compose != nullptr && is_mount_root(options.directory) &&
             has_files(options.directory).value_or(false)) {
    // The restart gives the volume to another host, which lacks the new options.
    const ProjectDirectory directory(options.directory);
    if (auto kept = keep_accepted_outside(directory, compose->accepted_outside); !kept) return kept;
  }
  const Result<HostLogin> login = create_host_login(server, options.name);
  if (!login) return fail(login);
  if (!installed) guard_directory(options.directory);
  // Without a token, the database may not exist yet. The restart gives the volume to another host.
  if (login->token_id.empty())
    std::ignore = server.send("PUT", path_of_database(options.name), JsonTree::object());
  const std::string advice =
      share_options(server, options.name, stored_options_of(options, settings));
  const Result<std::string> report = unit.install(settings, login->options);
  if (!report) return fail(report);
  if (!login->token_id.empty()) {
    if (auto revoked = revoke_host_logins(server, options.name, login->token_id); !revoked)
      spdlog::warn("This machine's former token is still valid. {}", revoked.error().message);
  }
  std::cout << "The service " << unit.name() << " runs, and starts with this machine. " << *report
            << "\n";
  if (!options.working_directory.empty())
    std::cout << "Your shell is in the directory beneath the volume. Enter it again with cd.\n";
  print_advice(advice);
  return {};
}

}  // namespace quorate::volume
