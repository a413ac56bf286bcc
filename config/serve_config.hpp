// The configuration of `quorate serve`, as plain values.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "config/history_options.hpp"
#include "config/http_options.hpp"
#include "config/jwt_options.hpp"
#include "config/trace_options.hpp"
#include "core/cluster/cluster_config.hpp"

namespace quorate {

struct BackupOptions {
  // A directory, or s3://BUCKET/PREFIX. Empty: no backups are kept.
  std::string to;
  std::chrono::milliseconds every{10'000};
  std::chrono::milliseconds snapshot_every{24L * 3'600'000};
  std::chrono::milliseconds keep{30L * 24 * 3'600'000};
  // Holds the key that encrypts the backup. Empty: it is not encrypted.
  std::string key_file;
  // How often the leader restores the backup to check it. 0: never.
  std::chrono::milliseconds check_every{24L * 3'600'000};
  // Where it does that. Empty: beside its database.
  std::string check_directory;
  bool operator==(const BackupOptions&) const = default;
};

// Each URL is empty if it is not set.
struct NotificationOptions {
  // Gets each event.
  std::string notify_url;
  // Is requested while the status passes.
  std::string ping_url;
};

struct ServeConfig {
  HttpOptions http;
  // Its nodes are derived from `databases` and `data_directory`.
  ClusterConfig cluster;
  // --db: one path per node.
  std::vector<std::string> databases;
  // How many servers a database that replicates itself has. 0: as many as its URI names.
  std::size_t database_servers = 0;
  // Directory for the nodes of this process if --db is not given.
  std::string data_directory = "quorate-data";
  std::string log_level = "info";
  // text or json
  std::string log_format = "text";
  // Statements that take longer are logged. 0: none.
  std::chrono::milliseconds log_slow{0};
  // Nobody has to log in, wherever the server listens.
  bool insecure = false;
  // File with a token that is always an admin's. Empty if there is none.
  std::string admin_token_file;
  // File with the private key of the nodes' CA. Empty if this node does not have it.
  std::string authority_key_file;
  JwtOptions jwt;
  // Empty: the server's own log.
  std::string audit_log;
  BackupOptions backup;
  HistoryOptions history;
  NotificationOptions notifications;
  TraceOptions trace;
};

}  // namespace quorate
