#include "server/config_command.hpp"

#include <spdlog/spdlog.h>

#include <cstdlib>
#include <fstream>
#include <ostream>
#include <set>

#include "core/storage/file.hpp"
#include "server/access_options.hpp"
#include "server/backup/backup_store.hpp"
#include "server/cluster/file_access.hpp"
#include "server/json/json_writer.hpp"
#include "server/tls/tls_context.hpp"

namespace quorate {
namespace {

constexpr int kConfigurationMistake = 2;

// The URI of a database may hold a password.
std::string without_password(const std::string& value) {
  const std::size_t scheme = value.find("://");
  const std::size_t at = value.find('@');
  if (scheme == std::string::npos || at == std::string::npos) return value;
  const std::size_t colon = value.find(':', scheme + 3);
  return colon < at ? value.substr(0, colon + 1) + "..." + value.substr(at) : value;
}

// TOML's strings are written like those of JSON.
std::string to_toml(const GivenSetting& given, bool is_list) {
  std::string text = is_list ? "[" : "";
  for (const std::string& value : given.values) {
    if (&value != &given.values.front()) text += ", ";
    append_json_string(text, without_password(value));
  }
  return is_list ? text + "]" : text;
}

// These are only warnings, because the server may run as another user.
void warn_of_paths(const ServeConfig& config, std::ostream& errors) {
  std::set<std::string> warnings;
  const auto note = [&warnings](const Result<void>& allowed) {
    if (!allowed) warnings.insert(allowed.error().message);
  };
  for (const NodeConfig& node : config.cluster.nodes) {
    if (!node.log.empty()) note(check_writable(node));
  }
  if (!config.backup.to.empty() && !config.backup.to.contains("://"))
    note(check_writable(std::filesystem::path(config.backup.to) / "file"));
  if (!config.audit_log.empty()) {
    // Its directory is not created.
    const std::filesystem::path directory = directory_of(config.audit_log);
    std::error_code ignored;
    const bool is_missing = !std::filesystem::exists(directory, ignored);
    note(is_missing ? check_readable(directory) : check_writable(config.audit_log));
  }
  for (const std::string& warning : warnings)
    errors << "quorate: If the server runs as this user: " << warning << "\n";
}

// Looks only at the first bytes, because a server may be using the file.
Result<void> check_database(const std::string& path) {
  constexpr std::string_view kMagic = "SQLite format 3";
  std::string head(kMagic.size(), ' ');
  std::ifstream file(path);
  file.read(head.data(), std::ssize(head));
  std::error_code absent;
  if (!std::filesystem::is_directory(path, absent) && (file.gcount() == 0 || head == kMagic))
    return {};
  return fail(ErrorCode::corrupt, "--db " + path + " is not a SQLite database.");
}

// Returns what is wrong with the databases, tokens, keys and certificates that the settings name.
std::vector<std::string> check_files(const ServeConfig& config) {
  std::vector<std::string> mistakes;
  const auto passes = [&mistakes](const auto& result) {
    if (!result) mistakes.push_back(result.error().message);
    return result.has_value();
  };
  passes(access_options(config));
  for (const NodeConfig& node : config.cluster.nodes) {
    if (config.cluster.engine == "sqlite" && !node.witness) passes(check_database(node.database));
  }
  if (!config.backup.to.empty()) passes(BackupStore::open(config.backup.to));
  if (const TlsOptions& own = config.http.tls; !own.certificate.empty()) {
    const auto opened = TlsContext::open(
        {.certificate = own.certificate, .key = own.key, .authorities = own.client_authorities},
        TlsContext::Peer::offered);
    if (passes(opened)) passes((*opened)->check_expiry());
    if (opened) passes((*opened)->check_server());
  }
  if (const MemberConfig& member = config.cluster.member; !member.certificate.empty()) {
    const auto opened = TlsContext::open(
        {.certificate = member.certificate, .key = member.key, .authorities = member.authority},
        TlsContext::Peer::needs_certificate);
    if (passes(opened)) passes((*opened)->check_expiry());
    if (opened && !member.id.empty()) passes((*opened)->check_node(member.id));
  }
  return mistakes;
}

}  // namespace

int check_config(const LoadedConfig& loaded, std::ostream& out, std::ostream& errors) {
  for (const Setting& setting : serve_settings()) {
    const auto given = loaded.given.find(setting.name);
    if (given == loaded.given.end()) continue;
    out << setting.name << " = " << to_toml(given->second, setting.is_list) << "  # "
        << given->second.place << "\n";
  }
  out << "# Everything else has its default (see quorate serve --help)." << std::endl;
  for (const std::string& warning : loaded.warnings) errors << "quorate: " << warning << "\n";
  warn_of_paths(loaded.config, errors);
  // The log would repeat what is reported here.
  spdlog::set_level(spdlog::level::off);
  const std::vector<std::string> mistakes = check_files(loaded.config);
  for (const std::string& mistake : mistakes) errors << "quorate: " << mistake << "\n";
  return mistakes.empty() ? EXIT_SUCCESS : kConfigurationMistake;
}

}  // namespace quorate
