#include "config/loader.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <regex>
#include <sstream>
#include <utility>

#include "config/otel_variables.hpp"
#include "config/setting_checks.hpp"
#include "config/setting_values.hpp"
#include "config/toml_file.hpp"

namespace quorate {

namespace {

namespace fs = std::filesystem;

using PeerAddress = std::pair<std::string, std::string>;

// Returns what the file sets, if it exists as a setting.
GivenSettings read_file(const std::string& path, const std::vector<Setting>& settings,
                        ConfigErrors& errors) {
  auto given = read_toml_file(path);
  if (!given) {
    errors.push_back(given.error());
    return {};
  }
  std::erase_if(*given, [&](const auto& entry) {
    const auto& [name, setting] = entry;
    if (std::ranges::find(settings, name, &Setting::name) != settings.end()) return false;
    errors.push_back(setting.place + " is no setting." + suggest(name, settings));
    return true;
  });
  return std::move(*given);
}

std::vector<std::string> split_at_commas(const std::string& text) {
  std::vector<std::string> parts;
  std::istringstream stream(text);
  for (std::string part; std::getline(stream, part, ',');) parts.push_back(part);
  return parts;
}

// Returns the values from the source with the highest precedence.
std::optional<GivenSetting> find_given(const Setting& setting, const ConfigSources& sources,
                                       const GivenSettings& file) {
  if (const auto flag = sources.flags.find(setting.name); flag != sources.flags.end())
    return GivenSetting{.values = flag->second, .place = "--" + setting.name};
  const std::string variable = environment_name(setting.name);
  if (const auto found = sources.environment.find(variable); found != sources.environment.end()) {
    const std::string& text = found->second;
    return GivenSetting{.values = setting.is_list ? split_at_commas(text) : std::vector{text},
                        .place = variable};
  }
  if (const auto entry = file.find(setting.name); entry != file.end()) return entry->second;
  return std::nullopt;
}

void apply_setting(const Setting& setting, const GivenSetting& given, ServeConfig& config,
                   ConfigErrors& errors) {
  if (given.values.size() != 1 && !setting.is_list) {
    errors.push_back(given.place + " must be given exactly one value.");
    return;
  }
  for (const std::string& value : given.values) {
    const auto applied = setting.apply(config, value);
    if (!applied)
      errors.push_back(given.place + " " + applied.error() + ", not \"" + value + "\".");
  }
}

// Returns the host at which clients reach this process. If it listens on all addresses, that is
// where the other nodes reach it.
std::string reachable_host(const ServeConfig& config) {
  const MemberConfig& member = config.cluster.member;
  if (!is_any_address(config.http.address)) return config.http.address;
  const auto own = std::ranges::find(member.initial, member.id, &PeerAddress::first);
  for (const std::string& address :
       {member.advertise, own == member.initial.end() ? "" : own->second}) {
    const Parsed<ListenAddress> parsed = parse_listen_address(address);
    if (parsed && !is_any_address(parsed->host)) return parsed->host;
  }
  return member.listen_host.empty() ? config.http.address : member.listen_host;
}

std::string api_url(const ServeConfig& config) {
  return (config.http.tls.certificate.empty() ? "http://" : "https://") +
         address_text(reachable_host(config), config.http.port);
}

void make_witness(ServeConfig& config) {
  std::string& id = config.cluster.member.id;
  if (id.empty()) id = kSharedWitnessId;
  config.cluster.nodes.push_back(
      {.id = id, .log = config.data_directory + "/" + id + "/log", .witness = true});
  config.cluster.member.api_url = api_url(config);
}

// Returns the directory of a node's log, which is next to its database. Earlier versions called it
// `log` in the directories of --data-dir.
std::string log_of(const std::string& database) {
  const fs::path path = database;
  const std::string former = path.parent_path() / "log";
  std::error_code ignored;
  // While `quorate recover` replaces the log, only log.recovered exists for a moment.
  const bool is_there =
      fs::exists(former + "/lock", ignored) || fs::exists(former + ".recovered", ignored);
  return path.filename() == "data.db" && is_there ? former : database + "-log";
}

// A URI may name several hosts with commas between them, as lists of databases have them, too.
void join_uri(ServeConfig& config) {
  if (!is_on_server(config)) return;
  std::vector<std::string> uris;
  for (const std::string& part : config.databases) {
    if (part.contains("://"))
      uris.push_back(part);
    else
      uris.back() += ',' + part;
  }
  config.databases = std::move(uris);
}

void make_nodes(ServeConfig& config) {
  std::vector<NodeConfig>& nodes = config.cluster.nodes;
  const auto add = [&nodes](const std::string& database) {
    nodes.push_back({.id = "n" + std::to_string(nodes.size() + 1),
                     .preferred_leader = nodes.empty(),
                     .database = database,
                     .log = log_of(database)});
  };
  if (!config.cluster.member.id.empty()) {
    const MemberConfig& member = config.cluster.member;
    const std::string database = config.databases.empty()
                                     ? config.data_directory + "/" + member.id + "/data.db"
                                     : config.databases.front();
    nodes.push_back(
        {.id = member.id,
         .preferred_leader = !member.initial.empty() && member.initial.front().first == member.id,
         .database = database,
         .log = log_of(database)});
    config.cluster.member.api_url = api_url(config);
    return;
  }
  if (is_on_server(config)) {
    nodes.push_back({.id = "n1", .database = config.databases.front()});
    return;
  }
  if (config.databases.empty()) {
    for (const char* const id : {"n1", "n2", "n3"})
      add(config.data_directory + "/" + id + "/data.db");
    return;
  }
  for (const std::string& database : config.databases) add(database);
}

}  // namespace

std::string with_places(const std::string& error, const GivenSettings& given) {
  std::string places;
  for (const auto& [name, setting] : given) {
    const bool is_named = std::regex_search(error, std::regex("--" + name + "(?![a-z-])"));
    if (is_named && !setting.place.starts_with("--"))
      places += (places.empty() ? " See " : "; ") + setting.place;
  }
  return places.empty() ? error : error + places + ".";
}

LoadedConfig load_config(const ConfigSources& sources, ConfigErrors& errors) {
  const std::vector<Setting>& settings = sources.witness ? witness_settings() : serve_settings();
  const GivenSettings file =
      sources.file ? read_file(*sources.file, settings, errors) : GivenSettings{};
  LoadedConfig loaded;
  ServeConfig& config = loaded.config;
  for (const Setting& setting : settings) {
    std::optional<GivenSetting> given = find_given(setting, sources, file);
    if (!given) continue;
    apply_setting(setting, *given, config, errors);
    loaded.given.emplace(setting.name, std::move(*given));
  }
  for (const auto& [name, values] : sources.flags) {
    if (sources.witness && !loaded.given.contains(name))
      errors.push_back("A witness has no option --" + name + ".");
  }
  join_uri(config);
  sources.witness ? make_witness(config) : make_nodes(config);
  for (const std::string& error : find_contradictions(config, sources.witness))
    errors.push_back(with_places(error, loaded.given));
  loaded.warnings = apply_otel_variables(sources.environment, config.trace);
  std::ranges::move(find_ignored(config, loaded.given), std::back_inserter(loaded.warnings));
  std::ranges::move(find_unknown(sources.environment, settings),
                    std::back_inserter(loaded.warnings));
  return loaded;
}

std::expected<LoadedConfig, ConfigErrors> load_config(const ConfigSources& sources) {
  ConfigErrors errors;
  LoadedConfig loaded = load_config(sources, errors);
  if (!errors.empty()) return std::unexpected(std::move(errors));
  return loaded;
}

}  // namespace quorate
