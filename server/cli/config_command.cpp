#include "server/cli/config_command.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <ostream>
#include <set>

#include "base/files/file.hpp"
#include "base/json/json_writer.hpp"
#include "config/setting_values.hpp"
#include "server/app/access_options.hpp"
#include "server/backup/stores/backup_store.hpp"
#include "server/cli/cli.hpp"
#include "server/cluster/file_access.hpp"
#include "server/history/webhooks/webhook_target.hpp"
#include "server/tls/certificate_authority.hpp"
#include "server/tls/tls_context.hpp"

namespace quorate {
namespace {

// TOML's strings are written like those of JSON.
std::string to_toml(const std::vector<std::string>& values, bool is_list) {
  std::string text = is_list ? "[" : "";
  for (const std::string& value : values) {
    if (&value != &values.front()) text += ", ";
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

// Adds what is wrong with the databases, tokens, keys and certificates that the settings name.
void check_files(const LoadedConfig& loaded, ConfigErrors& mistakes) {
  const ServeConfig& config = loaded.config;
  const auto passes = [&](const std::string& option, const auto& result) {
    if (result) return true;
    const std::string& why = result.error().message;
    const std::string mistake = why.starts_with(option) ? why : option + ": " + why;
    mistakes.push_back(with_places(mistake, loaded.given));
    return false;
  };
  passes("--audit-log", check_audit_log(config));
  passes("--jwt-keys", open_jwt_keys(config));
  passes("--webhook-ca", check_webhook_authorities(config.history.webhook_authorities));
  passes("--admin-token-file", read_admin_token(config));
  for (const NodeConfig& node : config.cluster.nodes) {
    if (config.cluster.engine == "sqlite" && !node.witness)
      passes("--db", check_database(node.database));
  }
  if (!config.backup.to.empty()) passes("--backup-to", BackupStore::open(config.backup.to, ""));
  if (!config.backup.key_file.empty())
    passes("--backup-key-file", BackupKey::read(config.backup.key_file));
  if (const TlsOptions& own = config.http.tls; !own.certificate.empty() && !own.key.empty()) {
    const auto opened = TlsContext::open(
        {.certificate = own.certificate, .key = own.key, .authorities = own.client_authorities},
        TlsContext::Peer::offered);
    if (passes("--tls-cert, --tls-key", opened)) passes("--tls-cert", (*opened)->check_expiry());
    if (opened) passes("--tls-cert", (*opened)->check_server());
  }
  const MemberConfig& member = config.cluster.member;
  if (!config.authority_key_file.empty() && !member.authority.empty())
    passes("--ca-key", CertificateAuthority::read(member.authority, config.authority_key_file));
  if (!member.certificate.empty() && !member.key.empty() && !member.authority.empty()) {
    const auto opened = TlsContext::open(
        {.certificate = member.certificate, .key = member.key, .authorities = member.authority},
        TlsContext::Peer::needs_certificate);
    if (passes("--peer-cert, --peer-key, --peer-ca", opened))
      passes("--peer-cert", (*opened)->check_expiry());
    if (opened && !member.id.empty()) passes("--peer-cert", (*opened)->check_node(member.id));
  }
}

void print_settings(const LoadedConfig& loaded, std::ostream& out) {
  for (const Setting& setting : serve_settings()) {
    const auto given = loaded.given.find(setting.name);
    if (given == loaded.given.end()) continue;
    // A list in the environment is split at commas, even those in a password.
    const auto& values = setting.name == "db" ? loaded.config.databases : given->second.values;
    out << setting.name << " = " << to_toml(values, setting.is_list) << "  # "
        << given->second.place << "\n";
  }
  out << "# Everything else has its default (see quorate serve --help)." << std::endl;
}

}  // namespace

int check_config(const ConfigSources& sources, std::ostream& out, std::ostream& errors) {
  ConfigErrors mistakes;
  const LoadedConfig loaded = load_config(sources, mistakes);
  if (mistakes.empty()) print_settings(loaded, out);
  for (const std::string& warning : loaded.warnings) errors << "quorate: " << warning << "\n";
  warn_of_paths(loaded.config, errors);
  // The log would repeat what is reported here.
  spdlog::set_level(spdlog::level::off);
  check_files(loaded, mistakes);
  for (const std::string& mistake : mistakes) errors << "quorate: " << mistake << "\n";
  return mistakes.empty() ? EXIT_SUCCESS : kConfigurationMistake;
}

}  // namespace quorate
