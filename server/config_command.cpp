#include "server/config_command.hpp"

#include <spdlog/spdlog.h>

#include <cstdlib>
#include <ostream>
#include <set>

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
    note(check_writable(config.backup.to));
  if (!config.audit_log.empty()) note(check_writable(config.audit_log));
  for (const std::string& warning : warnings)
    errors << "quorate: If the server runs as this user: " << warning << "\n";
}

Result<void> check_credentials(const ServeConfig& config) {
  if (!config.admin_token_file.empty()) {
    if (auto allowed = check_readable(config.admin_token_file); !allowed) return allowed;
  }
  if (!config.backup.to.empty()) {
    if (auto store = BackupStore::open(config.backup.to); !store) return fail(store);
  }
  const TlsOptions& own = config.http.tls;
  if (!own.certificate.empty()) {
    const auto opened = TlsContext::open(
        {.certificate = own.certificate, .key = own.key, .authorities = own.client_authorities},
        TlsContext::Peer::offered);
    if (!opened) return fail(opened);
    if (auto valid = (*opened)->check_expiry(); !valid) return valid;
  }
  const MemberConfig& member = config.cluster.member;
  if (member.certificate.empty()) return {};
  const auto opened = TlsContext::open(
      {.certificate = member.certificate, .key = member.key, .authorities = member.authority},
      TlsContext::Peer::needs_certificate);
  if (!opened) return fail(opened);
  if (auto valid = (*opened)->check_expiry(); !valid) return valid;
  return member.id.empty() ? Result<void>() : (*opened)->check_node(member.id);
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
  const Result<void> credentials = check_credentials(loaded.config);
  if (credentials) return EXIT_SUCCESS;
  errors << "quorate: " << credentials.error().message << "\n";
  return kConfigurationMistake;
}

}  // namespace quorate
