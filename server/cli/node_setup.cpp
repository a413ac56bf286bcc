#include "server/cli/node_setup.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <iostream>

#include "base/files/durable_directories.hpp"
#include "base/files/file.hpp"
#include "base/files/small_files.hpp"
#include "base/json/json_writer.hpp"
#include "base/text/text_file.hpp"
#include "config/toml_file.hpp"
#include "server/cli/cli.hpp"
#include "server/cli/own_address.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxSettingsBytes = 16UL * 1024 * 1024;
constexpr std::uint16_t kUsualHttpPort = 8080;
constexpr std::uint16_t kUsualPeerPort = 7101;

std::unexpected<Error> setup_mistake(std::string message) {
  return fail(ErrorCode::malformed_request, std::move(message));
}

bool is_present(const std::filesystem::path& path) {
  std::error_code absent;
  return exists(symlink_status(path, absent));
}

std::filesystem::path resolved_directory(const std::string& text) {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::absolute(text, error);
  const std::filesystem::path resolved = weakly_canonical(path, error);
  return (error ? path : resolved) / "";
}

// Fills an option that was not given from the configuration file.
Result<void> take_from_file(const GivenSettings& given, const std::string& name,
                            std::string& option) {
  const auto found = given.find(name);
  if (found == given.end() || found->second.values.size() != 1) return {};
  const std::string& value = found->second.values.front();
  const bool is_same = name == "data-dir" ? resolved_directory(option) == resolved_directory(value)
                                          : option == value;
  if (!option.empty() && !is_same)
    return setup_mistake("--" + name + " contradicts " + found->second.place + ".");
  option = value;
  return {};
}

// A node that is set up runs with its settings, so other options would have no effect.
Result<void> check_same_options(const SetupFlags& flags, const GivenSettings& given) {
  const auto setting_as = [&given](const std::string& name) {
    const auto found = given.find(name);
    return found == given.end() || found->second.values.empty() ? "" : found->second.values.front();
  };
  const auto differs = [&](const std::string& name, const std::string& option) {
    const Parsed<ListenAddress> address = parse_listen_address(option);
    const std::string value = address ? address_text(address->host, address->port) : option;
    return !option.empty() && value != setting_as(name) && option != setting_as(name);
  };
  const Parsed<ListenAddress> advertised = parse_listen_address(setting_as("peer-advertise"));
  std::string name;
  if (advertised && !flags.addresses.empty() && flags.addresses.front() != advertised->host)
    name = "peer-advertise";
  if (differs("listen", flags.listen)) name = "listen";
  if (differs("peer-listen", flags.peer_listen)) name = "peer-listen";
  if (differs("node-id", flags.node)) name = "node-id";
  if (name.empty()) return {};
  return setup_mistake("This machine is already a node, with " + name + " = \"" + setting_as(name) +
                       "\". Options count only the first time. Leave them out, and edit the "
                       "node's configuration file.");
}

Result<ListenAddress> listen_address(const std::string& given, const std::string& option,
                                     ListenAddress usual) {
  Parsed<ListenAddress> address = given.empty() ? std::move(usual) : parse_listen_address(given);
  if (!address) return setup_mistake(option + " " + address.error() + ".");
  if (address->port == 0) return setup_mistake(option + " requires a port other than 0.");
  if (auto free = check_can_listen(*address, option); !free) return fail(free);
  return *address;
}

std::string toml_line(const std::string& name, const std::vector<std::string>& values) {
  const bool is_list = name == "join";
  std::string line = name + (is_list ? " = [" : " = ");
  for (const std::string& value : values) {
    if (&value != &values.front()) line += ", ";
    append_json_string(line, value);
  }
  return line + (is_list ? "]\n" : "\n");
}

}  // namespace

Result<NodeSetup> NodeSetup::plan(SetupFlags flags, const std::string& origin) {
  NodeSetup setup;
  std::filesystem::path directory = "quorate-data";
  if (flags.is_service) {
    const NodeService& service = setup.service_.emplace(NodeService::of(flags.is_witness));
    if (auto available = service.check_available(); !available) return fail(available);
    flags.config = service.config;
    directory = service.data_directory;
  }
  if (!flags.data_directory.empty()) directory = flags.data_directory;
  setup.config_ = absolute(flags.config.empty() ? directory / "quorate.toml"
                                                : std::filesystem::path(flags.config))
                      .lexically_normal();
  setup.heading_ = "# Written by " + origin + ".\n";
  if (is_present(setup.config_)) {
    auto given = read_toml_file(setup.config_);
    if (!given) return setup_mistake(given.error());
    setup.given_ = std::move(*given);
    const std::string text = read_text_file(setup.config_, kMaxSettingsBytes).value_or("");
    setup.is_done_ = text.contains(setup.heading_.substr(0, setup.heading_.size() - 1));
  }
  if (setup.is_done_) {
    if (auto same = check_same_options(flags, setup.given_); !same) return fail(same);
  }
  // The machine is a node already. It starts as that, or check_unused() says so.
  const bool is_node = setup.is_done_ || setup.given_.contains("node-id");
  if (is_node) flags.data_directory.clear();
  setup.is_listen_from_file_ = flags.listen.empty() && setup.given_.contains("listen");
  Result<void> taken = take_from_file(setup.given_, "data-dir", flags.data_directory);
  if (taken && !is_node) taken = take_from_file(setup.given_, "listen", flags.listen);
  if (!taken) return fail(taken);
  if (!flags.data_directory.empty()) directory = flags.data_directory;
  setup.directory_ = absolute(directory).lexically_normal();
  setup.flags_ = std::move(flags);
  return setup;
}

std::filesystem::path NodeSetup::ca_file() const {
  // The two services share that directory.
  return config_.parent_path() / (service_ && flags_.is_witness ? "witness-ca.crt" : "ca.crt");
}

std::vector<std::filesystem::path> NodeSetup::key_files() const {
  return {ca_file(), directory_ / "ca.key", directory_ / "node.crt", directory_ / "node.key"};
}

Result<void> NodeSetup::check_unused() const {
  const std::string afresh = " To make it a new node, move " + directory_.string() + " away";
  if (given_.contains("node-id")) {
    const bool is_inside = config_.parent_path() / "" == directory_ / "";
    return setup_mistake(
        config_.string() + " already makes this machine a node. To continue as that node, run `" +
        restart_command() + "`." + afresh +
        (is_inside ? "." : ", and also " + ca_file().string() + " and that node's settings."));
  }
  SetupSettings own = settings("n1");
  own.insert({{"join", {}}, {"cluster", {}}, {"db", {}}});
  for (const auto& [name, values] : own) {
    if (name != "data-dir" && name != "listen" && given_.contains(name))
      return setup_mistake(given_.at(name).place + " is in the way. Remove it.");
  }
  for (const std::filesystem::path& file : key_files()) {
    if (is_present(file)) return setup_mistake(file.string() + " already exists. Move it away.");
  }
  std::error_code absent;
  for (const auto& entry : std::filesystem::directory_iterator(directory_, absent)) {
    if (is_present(entry.path() / "data.db") || is_present(entry.path() / "log")) {
      return setup_mistake(entry.path().string() + " has the files of another node." + afresh +
                           ", or choose another --data-dir.");
    }
  }
  return {};
}

Result<void> NodeSetup::choose_addresses(const std::function<Result<std::string>()>& find_address) {
  hosts_ = flags_.addresses;
  // A server that listens on one address is reached there.
  for (const std::string& given : {flags_.peer_listen, flags_.listen}) {
    const Parsed<ListenAddress> address = parse_listen_address(given);
    if (address && !is_any_address(address->host)) hosts_.push_back(address->host);
  }
  if (hosts_.empty()) {
    Result<std::string> found = find_address();
    if (!found) return fail(found);
    hosts_.push_back(std::move(*found));
  }
  for (const std::string& host : hosts_) {
    if (!is_certifiable_host(host) || is_any_address(host) || hosts_.front().contains('*'))
      return setup_mistake("--address must be a host name or an IP address, not \"" + host + "\".");
  }
  if (!check_can_listen({.host = hosts_.front(), .port = 0}, "--address")) {
    std::cerr << "quorate: " << hosts_.front()
              << " is not an address of this machine. It must lead here, such as through NAT.\n";
  }
  std::array<char, 256> name{};
  if (::gethostname(name.data(), name.size() - 1) == 0 && is_certifiable_host(name.data()))
    hosts_.emplace_back(name.data());
  const std::string& own = hosts_.front();
  std::string all = own.contains(':') ? "::" : "0.0.0.0";
  if (is_loopback(own)) all = own;
  const auto listen =
      listen_address(flags_.listen, "--listen", {.host = all, .port = kUsualHttpPort});
  if (!listen) return fail(listen);
  const auto peers =
      listen_address(flags_.peer_listen, "--peer-listen", {.host = all, .port = kUsualPeerPort});
  if (!peers) return fail(peers);
  listen_ = *listen;
  peer_listen_ = *peers;
  return {};
}

Result<void> NodeSetup::prepare(const std::function<Result<std::string>()>& find_address) {
  if (auto unused = check_unused(); !unused) return unused;
  if (auto chosen = choose_addresses(find_address); !chosen) return chosen;
  SetupSettings planned = settings(flags_.node.empty() ? "n1" : flags_.node);
  planned["join"] = planned["peer-advertise"];
  if (const auto loaded = load_config(sources(planned)); !loaded)
    return setup_mistake(loaded.error().front());
  for (const std::filesystem::path& directory : {directory_, config_.parent_path()}) {
    const std::error_code error = create_durable_directories(directory);
    if (error) errno = error.value();
    if (error || ::access(directory.c_str(), W_OK | X_OK) != 0)
      return file_error("write to", directory);
  }
  return {};
}

void NodeSetup::warn_if_nobody_can_join() const {
  if (!is_listen_from_file_ || !is_loopback(listen_.host) || is_loopback(hosts_.front())) return;
  std::cerr << "quorate: " << given_.at("listen").place
            << " is a loopback address, so no machine can join at " << hosts_.front()
            << " without a proxy. To let them, change it to 0.0.0.0:" << listen_.port
            << ", and restart the node.\n";
}

Result<void> NodeSetup::check_reachable_from(const std::string& host) const {
  if (!flags_.addresses.empty() || !is_loopback(hosts_.front())) return {};
  const bool is_this_machine = check_can_listen({.host = host, .port = 0}, "").has_value();
  if (is_this_machine || is_loopback(host)) return {};
  std::string cause = is_listen_from_file_ ? given_.at("listen").place : "--listen";
  if (!flags_.peer_listen.empty() && is_loopback(peer_listen_.host)) cause = "--peer-listen";
  return setup_mistake(cause + " is a loopback address, which the node at " + host +
                       " cannot reach. Remove it, or name this machine with --address.");
}

SetupSettings NodeSetup::settings(const NodeId& node) const {
  const std::string certificate = directory_ / "node.crt";
  const std::string key = directory_ / "node.key";
  return {
      {"node-id", {node}},
      {"data-dir", {directory_}},
      {"listen", {address_text(listen_.host, listen_.port)}},
      {"peer-listen", {address_text(peer_listen_.host, peer_listen_.port)}},
      {"peer-advertise", {address_text(hosts_.empty() ? "" : hosts_.front(), peer_listen_.port)}},
      {"tls-cert", {certificate}},
      {"tls-key", {key}},
      {"peer-cert", {certificate}},
      {"peer-key", {key}},
      {"peer-ca", {ca_file()}},
      {"ca-key", {directory_ / "ca.key"}}};
}

std::string NodeSetup::local_url() const {
  return own_url(listen_.host, listen_.port, true);
}

Result<void> NodeSetup::write_keys(const CertificateAuthority& authority,
                                   const std::string& private_key,
                                   const std::string& certificate) const {
  const std::array texts{authority.certificate().text, authority.private_key(), certificate,
                         private_key};
  const std::vector<std::filesystem::path> files = key_files();
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (auto written = write_new_file(files.at(i), texts.at(i)); !written) return written;
  }
  return {};
}

Result<void> NodeSetup::write_settings(const SetupSettings& settings) const {
  std::string text = heading_;
  for (const auto& [name, values] : settings) {
    if (!given_.contains(name)) text += toml_line(name, values);
  }
  if (!is_present(config_)) return write_new_file(config_, text);
  const Result<std::string> former = read_text_file(config_, kMaxSettingsBytes);
  if (!former) return fail(former);
  return replace_small_file(config_, *former + "\n" + text);
}

void NodeSetup::remove_node(const NodeId& node) const {
  std::error_code absent;
  for (const std::filesystem::path& file : key_files()) remove(file, absent);
  // check_unused() has found no database there, so these are new.
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::directory_iterator(directory_ / node, absent)) {
    if (entry.path().filename().string().starts_with("data.db")) files.push_back(entry.path());
  }
  for (const std::filesystem::path& file : files) remove_all(file, absent);
}

ConfigSources NodeSetup::sources(const SetupSettings& further) const {
  ConfigSources all{.witness = flags_.is_witness,
                    .flags = further,
                    .environment = flags_.environment,
                    .file = {}};
  if (is_present(config_)) all.file = config_;
  return all;
}

int NodeSetup::serve(const SetupSettings& further, const TakeFirstAdmin& take_first_admin,
                     const SettingsChange* restored) const {
  const auto read = [&] { return load_config(sources(further)); };
  auto loaded = read();
  if (loaded) return run_serve(std::move(*loaded), read, take_first_admin, restored);
  for (const std::string& error : loaded.error()) std::cerr << "quorate: " << error << "\n";
  return kConfigurationMistake;
}

int NodeSetup::start(const TakeFirstAdmin& take_first_admin) const {
  if (!service_) return serve({}, take_first_admin);
  if (auto started = service_->start(directory_); !started)
    return report_setup_failure(started.error());
  std::cout << "The service " << service_->unit << " runs, and starts with this machine.\n";
  return EXIT_SUCCESS;
}

std::string NodeSetup::restart_command() const {
  if (service_) return "systemctl start " + service_->unit;
  return std::string("quorate ") + (flags_.is_witness ? "witness" : "serve") + " --config " +
         config_.string();
}

int report_setup_failure(const Error& error) {
  std::cerr << "quorate: " << error.message << "\n";
  return error.code == ErrorCode::malformed_request ? kConfigurationMistake : EXIT_FAILURE;
}

}  // namespace quorate
