#include "config/core_settings.hpp"

#include "config/setting_makers.hpp"
#include "config/setting_values.hpp"
#include "core/data/transaction_limit.hpp"
#include "core/storage/replicated_engine.hpp"

namespace quorate {
namespace {

Applied apply_snapshot_rate(ServeConfig& config, std::string_view given) {
  const Parsed<std::size_t> rate =
      given == "unlimited" ? Parsed<std::size_t>(0) : parse_bytes(given);
  if (!rate) return std::unexpected(rate.error() + ", or \"unlimited\"");
  config.cluster.limits.snapshot_bytes_per_second = *rate;
  return {};
}

Setting on_or_off(std::string name, std::string group, bool CoreLimits::* limit,
                  std::string documentation) {
  const auto apply = [limit](ServeConfig& config, std::string_view given) -> Applied {
    if (given != "on" && given != "off") return std::unexpected("must be on or off");
    config.cluster.limits.*limit = given == "on";
    return {};
  };
  return {.name = std::move(name),
          .group = std::move(group),
          .value_name = "on|off",
          .documentation = std::move(documentation),
          .default_text = ServeConfig().cluster.limits.*limit ? "on" : "off",
          .apply = apply};
}

}  // namespace

void add_core_limits(std::vector<Setting>& settings) {
  const std::string limits = "SQL limits";
  constexpr std::uint64_t kMany = 100'000'000;
  const auto add = [&settings](Setting setting) { settings.push_back(std::move(setting)); };
  add(count(
      "max-statements", limits, kMany,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.statements_per_transaction; },
      "Maximum number of statements in one transaction."));
  add(bytes(
      "max-sql-bytes", limits, [](ServeConfig& c) -> auto& { return c.cluster.limits.sql_bytes; },
      "The longest text of one statement."));
  add(count(
      "max-parameters", limits, 32'766,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.parameters_per_statement; },
      "Maximum number of parameters of one statement."));
  add(count(
      "max-parameter-rows", limits, kMaxParameterRows,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.parameter_rows; },
      "Maximum number of parameter rows (params_batch) in one transaction."));
  add(count(
      "max-result-rows", limits, kMany,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.result_rows; },
      "Maximum number of rows in one response."));
  add(bytes(
      "max-result-bytes", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.result_bytes; },
      "Maximum total size of the values in one response.", kMaxResultBytes));
  add(bytes(
      "max-kept-result-bytes", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.kept_result_bytes; },
      "The largest result that is kept for an Idempotency-Key.", kMaxKeptBytes));
  add(bytes(
      "max-result-memory-bytes", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.result_memory_bytes; },
      "Memory for running SQL, results and unsent responses; "
      "above it, 429. One query may use a quarter of it, one transaction half. "
      "Caches and open transactions get what is left, up to half, and otherwise use the disk."));
  add(count(
      "max-queue-transactions", limits, kMany,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.queue_transactions; },
      "Maximum number of queued transactions; above it, 429."));
  add(bytes(
      "max-queue-bytes", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.queue_bytes; },
      "Maximum total size of queued transactions; above it, 429."));
  add(count(
      "max-batch-transactions", limits, kMany,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.batch_transactions; },
      "Maximum number of transactions in a batch, which is made durable at once."));
  add(bytes(
      "max-batch-bytes", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.batch_bytes; },
      "Maximum total size of the transactions in a batch."));
  add(count(
      "max-waiting-reads", limits, kMany,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.waiting_reads; },
      "Maximum number of queued queries; above it, 429."));
  add(milliseconds(
      "default-timeout-ms", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.default_timeout; },
      "The timeout of requests without timeout_ms."));
  add(milliseconds(
      "max-timeout-ms", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.max_timeout; },
      "The longest timeout_ms that a request may name."));
  add(milliseconds(
      "key-retention-ms", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.key_retention; },
      "How long the outcome of a request with an Idempotency-Key is kept."));
  add(milliseconds(
      "statement-time-ms", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.statement_time; },
      "How long the statements of one transaction together, one query, or one chunk of a streamed "
      "result may run."));
  add(milliseconds(
      "busy-write-time-ms", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.busy_write_time; },
      "How long one transaction may take while others wait to write."));
  add(milliseconds(
      "turn-silence-ms", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.turn_silence; },
      "How long an interactive transaction may hold the write lock while it is idle and other "
      "writes wait."));
  add(milliseconds(
      "turn-time-ms", limits, [](ServeConfig& c) -> auto& { return c.cluster.limits.turn_time; },
      "How long an interactive transaction may hold the write lock in total while other writes "
      "wait."));
  add(on_or_off("early-lock-release", limits, &CoreLimits::early_lock_release,
                "Whether an interactive transaction gets the write lock before earlier writes "
                "are committed. That is faster under load, but one that never commits may have "
                "read a write that is lost with its leader."));
  add(milliseconds(
      "idle-transaction-ms", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.idle_transaction_time; },
      "With --engine postgres: how long an interactive transaction may be idle "
      "before it is rolled back. PostgreSQL itself ends it after a minute."));
  add(count(
      "max-streams", limits, 100'000,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.streams; },
      "Maximum number of streamed results per node; further requests get 429."));
  add(milliseconds(
      "stream-time-ms", limits,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.stream_time; },
      "How long one streamed result may take in total. Meanwhile the database's WAL "
      "grows with what is written."));
}

void add_database_settings(std::vector<Setting>& settings) {
  const std::string group = "Databases";
  settings.push_back(count(
      "open-databases", group, 100'000,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.open_databases; },
      "How many databases besides main a node keeps open. The limit on open files may lower it."));
  settings.push_back(milliseconds(
      "database-idle-ms", group,
      [](ServeConfig& c) -> auto& { return c.cluster.timing.close_after; },
      "How long a database other than main stays open without being used."));
}

void add_catch_up(std::vector<Setting>& settings) {
  const auto add = [&settings](Setting setting) { settings.push_back(std::move(setting)); };
  const std::string catch_up = "Catch-up";
  add(bytes(
      "log-retain-bytes", catch_up,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.log_retain_bytes; },
      "How much of the log each node keeps for nodes that are away. A node that has missed more "
      "gets a "
      "snapshot."));
  add(bytes(
      "witness-retain-bytes", catch_up,
      [](ServeConfig& c) -> auto& { return c.cluster.limits.witness_retain_bytes; },
      "How much of the log a witness keeps for a data node that is away. A node that has missed "
      "more can catch up only from the other data node. With several databases, data nodes keep "
      "as much."));
  add({.name = "snapshot-bytes-per-second",
       .group = catch_up,
       .value_name = "BYTES|unlimited",
       .documentation = "How fast a node receives a snapshot.",
       .default_text = "unlimited",
       .apply = apply_snapshot_rate});
  add(on_or_off("snapshot-compression", catch_up, &CoreLimits::snapshot_compression,
                "Whether a node requests snapshots in compressed chunks."));
}

void add_timing(std::vector<Setting>& settings) {
  const std::string group = "Cluster timing";
  const auto add = [&](std::string name, auto locate, std::string documentation) {
    settings.push_back(milliseconds(std::move(name), group, locate, std::move(documentation)));
  };
  add(
      "heartbeat-ms", [](ServeConfig& c) -> auto& { return c.cluster.timing.heartbeat; },
      "How often the leader sends heartbeats.");
  add(
      "election-timeout-ms",
      [](ServeConfig& c) -> auto& { return c.cluster.timing.election_timeout; },
      "How long nodes wait without hearing from the leader before they elect another one.");
  add(
      "prepare-timeout-ms",
      [](ServeConfig& c) -> auto& { return c.cluster.timing.prepare_timeout; },
      "dual_write: how long a node may take to prepare a transaction.");
  add(
      "commit-wait-ms", [](ServeConfig& c) -> auto& { return c.cluster.timing.commit_wait; },
      "dual_write: how long a response waits for all nodes to commit.");
  add(
      "degrade-after-ms", [](ServeConfig& c) -> auto& { return c.cluster.timing.degrade_after; },
      "--dual-write-degrade: how long a node must be gone before dual_write continues without it.");
  add(
      "hand-back-after-ms",
      [](ServeConfig& c) -> auto& { return c.cluster.timing.hand_back_after; },
      "How long the preferred leader must be healthy before leadership returns to it.");
  add(
      "restart-delay-ms", [](ServeConfig& c) -> auto& { return c.cluster.timing.restart_delay; },
      "How long to wait before restarting a failed node; doubles with each failure.");
  add(
      "max-restart-delay-ms",
      [](ServeConfig& c) -> auto& { return c.cluster.timing.max_restart_delay; },
      "The longest delay before a restart.");
}

}  // namespace quorate
