// Everything that handlers depend on. Created by the composition root; outlives every connection.
#pragma once

#include <atomic>
#include <chrono>
#include <set>
#include <thread>

#include "config/history_options.hpp"
#include "config/http_options.hpp"
#include "config/trace_options.hpp"
#include "core/cluster/cluster_config.hpp"
#include "core/coordinator/database.hpp"
#include "core/sql/sql_words.hpp"
#include "server/access/authenticator.hpp"
#include "server/access/shared_slots.hpp"
#include "server/access/user_quota.hpp"
#include "server/api/active_transactions.hpp"
#include "server/api/http_metrics.hpp"
#include "server/api/kept_statements.hpp"
#include "server/api/live_settings.hpp"
#include "server/backup/backup_keeper.hpp"
#include "server/cluster/running_cluster.hpp"
#include "server/json/json_reader.hpp"

namespace quorate {

class ChangeHub;
class WebhookSender;

struct Services {
  RunningCluster& cluster;
  // The database of `cluster`.
  Database& database;
  SqlDialect dialect = SqlDialect::sqlite;
  CoreLimits limits;
  JsonLimits json_limits;
  HttpLimits http_limits;
  const LiveSettings& settings;
  HttpMetrics& metrics;
  Authenticator& authenticator;
  UserQuota& quota;
  TraceSampling trace_sampling = {};
  // See ServeConfig.
  bool legacy_roles = false;
  // The files of this process's own certificates.
  std::set<std::string> certificates = {};
  // Null if no backups are kept.
  std::unique_ptr<BackupKeeper> backup_keeper = {};
  HistoryOptions history = {};
  // These two are null if the engine keeps no history.
  std::shared_ptr<ChangeHub> changes = {};
  std::shared_ptr<WebhookSender> webhooks = {};
  std::chrono::steady_clock::time_point began = std::chrono::steady_clock::now();
  // Number of requests in progress that hold a Turn.
  mutable std::atomic<std::size_t> backups = 0;
  mutable std::atomic<std::size_t> restores = 0;
  mutable std::atomic<std::size_t> vacuums = 0;
  // Checks the file of a restore. Only the request that counts in `restores` may use it.
  mutable std::jthread restore_check;
  mutable SharedSlots ingests;
  // Requests with a line for each transaction. They count in `ingests` only while they are busy.
  mutable SharedSlots transaction_streams;
  mutable SharedSlots streams;
  mutable KeptStatements kept_statements{limits.result_memory_bytes / 4};
  mutable ActiveTransactions active_transactions{limits.turn_silence};
  // Set once, when the process is told to stop. /readyz then fails, and connections close after
  // their next response, but every request is still served.
  std::atomic<bool> draining = false;
  // Set once, after that, when the server stops accepting requests.
  std::atomic<bool> stopping = false;
};

}  // namespace quorate
