#include "config/setting_checks.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <initializer_list>
#include <set>
#include <utility>

#include "base/util/ascii.hpp"
#include "config/otel_variables.hpp"
#include "config/setting_values.hpp"
#include "core/data/transaction_limit.hpp"

namespace quorate {
namespace {

using PeerAddress = std::pair<std::string, std::string>;

void check_witness(const ServeConfig& config, std::vector<std::string>& errors) {
  const MemberConfig& member = config.cluster.member;
  if (member.listen_host.empty()) errors.push_back("A witness needs --peer-listen.");
  if (member.initial.empty() && member.join.empty())
    errors.push_back("A witness needs --cluster or --join, which name nodes of its cluster.");
}

// Follows symbolic links, even to a file that does not exist yet.
std::string resolve(const std::string& path) {
  constexpr int kMaxLinks = 40;
  std::error_code failed;
  std::filesystem::path file = std::filesystem::absolute(path);
  for (int i = 0; i < kMaxLinks && std::filesystem::is_symlink(file, failed); ++i)
    file = file.parent_path() / std::filesystem::read_symlink(file, failed);
  const std::filesystem::path resolved = std::filesystem::weakly_canonical(file, failed);
  return (failed ? file.lexically_normal() : resolved).string();
}

// Returns whether `file` is in `folder`, or is a hard link to a file that is.
bool is_in_folder(const std::string& file, const std::string& folder) {
  if (std::filesystem::path(resolve(file)).parent_path() == folder) return true;
  std::error_code absent;
  const auto is_same = [&](const std::filesystem::path& other) {
    return std::filesystem::equivalent(file, other, absent);
  };
  return std::ranges::any_of(std::filesystem::directory_iterator(folder, absent), is_same);
}

// Finds files that would be used for two things, including those that are kept beside a database or
// a log.
void check_paths(const ServeConfig& config, std::vector<std::string>& errors) {
  std::set<std::string> paths;
  const auto is_new = [&paths](const std::string& path) {
    const auto is_hard_link = [&path](const std::string& other) {
      std::error_code absent;
      return std::filesystem::equivalent(path, other, absent);
    };
    return std::ranges::none_of(paths, is_hard_link) && paths.insert(resolve(path)).second;
  };
  for (const NodeConfig& node : config.cluster.nodes) {
    if (node.log.empty()) continue;
    std::vector<std::string> files;
    if (!node.database.empty()) {
      files.push_back(node.database);
      for (const char* suffix :
           {"-wal", "-shm", "-journal", "-state", "-state-wal", "-state-shm", ".closed"})
        files.push_back(resolve(node.database) + suffix);
      files.insert(files.end(), {node.database + "-catalog", node.database + "-databases",
                                 node.database + "-secrets"});
    }
    files.insert(files.end(), {node.log, node.log + ".reserve"});
    const auto shared = std::ranges::find_if_not(files, is_new);
    if (shared != files.end())
      errors.push_back("--db: Two nodes cannot share the file " + *shared + ".");
    // A node's log is set aside or emptied when the node is repaired.
    if (!config.backup.to.empty() &&
        (resolve(config.backup.to) + '/').starts_with(resolve(node.log) + '/'))
      errors.push_back("--backup-to names " + config.backup.to + ", which belongs to a database.");
  }
  if (config.audit_log.empty()) return;
  const auto holds_it = [&](const std::string& path) {
    return is_in_folder(config.audit_log, path);
  };
  if (std::ranges::any_of(paths, holds_it) || !is_new(config.audit_log))
    errors.push_back("--audit-log names " + config.audit_log + ", which belongs to a database.");
}

void check_jwt(const JwtOptions& jwt, std::vector<std::string>& errors) {
  if (jwt.keys.empty()) return;
  if (jwt.format == JwtFormat::oidc) {
    if (jwt.issuer.empty() || jwt.audience.empty())
      errors.push_back("--jwt-keys needs --jwt-issuer and --jwt-audience.");
    return;
  }
  if (!jwt.database_claim.empty()) {
    errors.emplace_back(
        "--jwt-format libsql accepts no --jwt-database-claim: the claims p and id name databases.");
  }
  // With a rule for another claim, a token that may only read could get the right to write.
  const auto is_by_access = [](const JwtRole& role) {
    return role.claim == "a" && (role.value == "ro" || role.value == "rw");
  };
  if (jwt.roles.empty() || !std::ranges::all_of(jwt.roles, is_by_access)) {
    errors.push_back(
        "--jwt-format libsql needs --jwt-role USER:a=rw, USER:a=ro or both, and no other role.");
  }
}

void check_together(const ServeConfig& config, std::vector<std::string>& errors) {
  const CoreLimits& limits = config.cluster.limits;
  const Timing& timing = config.cluster.timing;
  const MemberConfig& member = config.cluster.member;
  const bool is_member = !member.id.empty();
  if (is_on_server(config) != (config.cluster.engine == "postgres"))
    errors.push_back("--engine postgres needs --db postgresql://HOST/DATABASE, and the reverse.");
  if (is_on_server(config) && (is_member || config.databases.size() > 1)) {
    errors.push_back(
        "A database that replicates itself needs one --db, which may name several hosts, and no "
        "--node-id.");
  }
  const std::string& collector = config.trace.to;
  if (!collector.empty() && !collector.starts_with("http://") && !collector.starts_with("https://"))
    errors.push_back("--trace-to must begin with http:// or https://.");
  const TlsOptions& tls = config.http.tls;
  if (tls.certificate.empty() != tls.key.empty())
    errors.push_back("--tls-cert and --tls-key need each other.");
  check_jwt(config.jwt, errors);
  if (tls.certificate.empty() && !tls.client_authorities.empty())
    errors.push_back("--tls-client-ca needs --tls-cert.");
  const int peer_files = static_cast<int>(!member.certificate.empty()) +
                         static_cast<int>(!member.key.empty()) +
                         static_cast<int>(!member.authority.empty());
  if (peer_files != 0 && peer_files != 3)
    errors.push_back("--peer-cert, --peer-key and --peer-ca need each other.");
  if (!config.authority_key_file.empty() && (peer_files == 0 || !is_member))
    errors.push_back("--ca-key needs --node-id, --peer-cert, --peer-key and --peer-ca.");
  const auto is_elsewhere = [](const std::string& address) {
    const Parsed<ListenAddress> parsed = parse_listen_address(address);
    return parsed && !is_loopback(parsed->host);
  };
  const bool is_exposed = (!member.listen_host.empty() && !is_loopback(member.listen_host)) ||
                          std::ranges::any_of(member.initial, is_elsewhere, &PeerAddress::second) ||
                          std::ranges::any_of(member.join, is_elsewhere);
  if (is_exposed && peer_files == 0 && !config.insecure) {
    errors.push_back(
        "The nodes talk to other machines, so they need certificates: give --peer-cert, "
        "--peer-key and --peer-ca (`quorate certs` creates all of them), or --insecure to let "
        "everybody in who can connect.");
  }
  const auto numeric = [](const std::string& host) {
    return host == "localhost" ? "127.0.0.1" : host;
  };
  const bool shares_host = numeric(member.listen_host) == numeric(config.http.address) ||
                           is_any_address(member.listen_host) ||
                           is_any_address(config.http.address);
  if (shares_host && member.listen_port != 0 && member.listen_port == config.http.port)
    errors.push_back("--listen and --peer-listen need different ports.");
  if (is_member && config.databases.size() > 1)
    errors.push_back("With --node-id there is one --db: every other node is a process of its own.");
  const bool is_witness = is_member && config.cluster.nodes.front().witness;
  if (is_member && !is_witness && member.listen_host.empty())
    errors.push_back("--node-id needs --peer-listen.");
  if (!is_member &&
      (!member.listen_host.empty() || !member.initial.empty() || !member.join.empty())) {
    errors.push_back("--peer-listen, --cluster and --join need --node-id.");
  }
  if (!member.witness_lock.empty() && (!is_member || member.id == kSharedWitnessId)) {
    errors.push_back("--witness-lock needs a --node-id other than '" +
                     std::string(kSharedWitnessId) + "'.");
  }
  if (is_member && !is_witness && !member.initial.empty() &&
      std::ranges::find(member.initial, member.id, &PeerAddress::first) == member.initial.end()) {
    errors.push_back("--cluster does not name this node, " + member.id + ".");
  }
  std::set<std::string> nodes;
  for (const auto& [id, address] : member.initial) {
    if (!nodes.insert(id).second) errors.push_back("--cluster names " + id + " twice.");
    if (!nodes.insert(address).second)
      errors.push_back("--cluster gives two nodes the address " + address + ".");
  }
  const bool names_itself =
      std::ranges::find(member.initial, member.id, &PeerAddress::first) != member.initial.end();
  if (is_any_address(member.listen_host) && member.advertise.empty() && !names_itself) {
    errors.push_back("--peer-listen " + member.listen_host +
                     " needs --peer-advertise HOST:PORT, where the other nodes reach this one.");
  }
  check_paths(config, errors);
  if (*limits.default_timeout > *limits.max_timeout) {
    errors.push_back("--default-timeout-ms must not be longer than --max-timeout-ms.");
  }
  if (timing.heartbeat * 3 > timing.election_timeout) {
    errors.push_back("--election-timeout-ms must be at least three times --heartbeat-ms.");
  }
  if (timing.restart_delay > timing.max_restart_delay) {
    errors.push_back("--restart-delay-ms must not be longer than --max-restart-delay-ms.");
  }
  if (limits.batch_bytes > limits.queue_bytes) {
    errors.push_back("--max-batch-bytes must not be larger than --max-queue-bytes.");
  }
  const std::string most =
      std::to_string(kMaxTransactionBytes) + ", the most that can be replicated at once.";
  if (config.http.limits.body_bytes > kMaxTransactionBytes)
    errors.push_back("--max-body-bytes must not be larger than " + most);
  if (limits.batch_bytes > kMaxTransactionBytes)
    errors.push_back("--max-batch-bytes must not be larger than " + most);
  if (limits.result_bytes > limits.result_memory_bytes / 4)
    errors.push_back(
        "--max-result-bytes must not be larger than a quarter of --max-result-memory-bytes.");
  if (config.http.limits.body_bytes > config.http.limits.body_memory_bytes) {
    errors.push_back("--max-body-bytes must not be larger than --max-body-memory-bytes.");
  }
}

// Number of characters to insert, delete or replace to make one text of the other.
std::size_t edit_distance(std::string_view one, std::string_view other) {
  std::vector<std::size_t> costs(other.size() + 1);
  for (std::size_t j = 0; j <= other.size(); ++j) costs[j] = j;
  for (std::size_t i = 1; i <= one.size(); ++i) {
    std::size_t diagonal = std::exchange(costs[0], i);
    for (std::size_t j = 1; j <= other.size(); ++j) {
      const std::size_t replaced = diagonal + (one[i - 1] == other[j - 1] ? 0 : 1);
      diagonal = std::exchange(costs[j], std::min({costs[j] + 1, costs[j - 1] + 1, replaced}));
    }
  }
  return costs.back();
}

// Kubernetes sets such variables for a service named "quorate" (or "quorate-...").
bool is_from_kubernetes(std::string_view name) {
  return name.contains("_SERVICE_") || name.ends_with("_PORT") || name.contains("_PORT_");
}

}  // namespace

bool is_on_server(const ServeConfig& config) {
  return !config.databases.empty() && config.databases.front().contains("://");
}

std::vector<std::string> find_contradictions(const ServeConfig& config, bool is_witness) {
  std::vector<std::string> errors;
  if (is_witness) check_witness(config, errors);
  check_together(config, errors);
  return errors;
}

std::vector<std::string> find_ignored(const ServeConfig& config, const GivenSettings& given) {
  std::vector<std::string> ignored;
  const auto check = [&](bool is_without_effect, const std::string& why,
                         std::initializer_list<std::string> names) {
    for (const std::string& name : names) {
      const auto found = given.find(name);
      if (is_without_effect && found != given.end())
        ignored.push_back(found->second.place + " has no effect " + why + ".");
    }
  };
  check(!config.databases.empty(), "because --db is given", {"data-dir"});
  check(config.jwt.keys.empty(), "without --jwt-keys",
        {"jwt-issuer", "jwt-audience", "jwt-user-claim", "jwt-database-claim", "jwt-role",
         "jwt-format"});
  check(config.trace.to.empty(), "without --trace-to", {"trace-one-in"});
  check(config.insecure, "with --insecure: no login is required",
        {"admin-token-file", "jwt-keys", "tls-client-ca"});
  check(config.cluster.member.id.empty(), "without --node-id",
        {"peer-advertise", "peer-cert", "peer-key", "peer-ca"});
  check(!config.cluster.dual_write_degrade, "without --dual-write-degrade", {"degrade-after-ms"});
  check(!is_on_server(config), "without --engine postgres", {"db-servers"});
  for (const Setting& setting : serve_settings()) {
    constexpr std::array<std::string_view, 3> kOwn{"cluster-id", "dual-write-degrade",
                                                   "reader-threads"};
    const bool is_own = setting.group == "Cluster timing" || setting.group == "Catch-up" ||
                        setting.group == "Databases" ||
                        std::ranges::find(kOwn, setting.name) != kOwn.end();
    check(is_on_server(config) && is_own, "because the database replicates itself", {setting.name});
  }
  return ignored;
}

std::vector<std::string> find_unknown(const std::map<std::string, std::string>& environment,
                                      const std::vector<Setting>& settings) {
  // QUORATE_CONFIG names the file; the others are for commands that talk to a server.
  const std::set<std::string> others{"QUORATE_CONFIG", "QUORATE_URL", "QUORATE_CA", "QUORATE_TOKEN",
                                     "QUORATE_DATABASE"};
  std::set<std::string> known = others;
  for (const Setting& setting : serve_settings()) known.insert(environment_name(setting.name));
  std::vector<std::string> unknown;
  for (const auto& [name, value] : environment) {
    if (known.contains(name) || name.starts_with(kOtelPrefix) || is_from_kubernetes(name)) continue;
    std::string setting = name.substr(environment_name("").size());
    std::ranges::transform(setting, setting.begin(),
                           [](char c) { return c == '_' ? '-' : lower_char(c); });
    unknown.push_back("The environment variable " + name + " is no setting, and has no effect." +
                      suggest(setting, settings));
  }
  return unknown;
}

std::string suggest(const std::string& name, const std::vector<Setting>& settings) {
  const auto distance = [&](const Setting& setting) { return edit_distance(name, setting.name); };
  const auto nearest = std::ranges::min_element(settings, {}, distance);
  // Further away, it is a different word.
  if (distance(*nearest) > name.size() / 3) return {};
  return " Did you mean " + nearest->name + "?";
}

}  // namespace quorate
