// GET /metrics, in the Prometheus text format
#include <spdlog/fmt/fmt.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <limits>

#include "base/util/version.hpp"
#include "core/storage/backed_up.hpp"
#include "core/telemetry/histogram.hpp"
#include "core/telemetry/statement_times.hpp"
#include "server/api/admin/metric_label.hpp"
#include "server/api/admin/mount_metrics.hpp"
#include "server/api/cluster_services.hpp"
#include "server/app/metrics_handler.hpp"
#include "server/health/backup_verdict.hpp"
#include "server/health/health.hpp"
#include "server/history/feeds/feed_services.hpp"
#include "server/history/webhooks/webhook_control.hpp"
#include "server/settings/settings_service.hpp"
#include "server/tls/tls_context.hpp"
#include "server/volumes/volume_metrics.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

// Forms of statements that have a metric of their own.
constexpr std::size_t kStatements = 50;

struct NodeMetric {
  std::string_view name;
  std::string_view help;
  std::uint64_t (*value)(const NodeCounts& node);
};

constexpr auto kNodeMetrics = std::to_array<NodeMetric>({
    {"quorate_node_serves", "1 if the node has a readable copy.",
     [](const NodeCounts& node) -> std::uint64_t { return node.serves ? 1 : 0; }},
    {"quorate_node_leads", "1 if the node is the leader.",
     [](const NodeCounts& node) -> std::uint64_t { return node.leads ? 1 : 0; }},
    {"quorate_node_term", "The current Raft term.",
     [](const NodeCounts& node) { return node.term; }},
    {"quorate_node_commit_index", "The last log entry that the node knows to be decided.",
     [](const NodeCounts& node) { return node.commit_index; }},
    {"quorate_node_applied_index", "The last log entry that the node has applied.",
     [](const NodeCounts& node) { return node.applied_index; }},
    {"quorate_node_lag_entries", "Decided entries that the node has not applied.",
     [](const NodeCounts& node) {
       return node.commit_index - std::min(node.commit_index, node.applied_index);
     }},
    {"quorate_node_log_bytes", "Approximate size of the retained log on disk.",
     [](const NodeCounts& node) { return node.log_bytes; }},
    {"quorate_node_queued_writes", "Transactions that wait to be prepared.",
     [](const NodeCounts& node) { return node.queued_writes; }},
    {"quorate_node_streams", "Results being streamed.",
     [](const NodeCounts& node) { return node.streams; }},
    {"quorate_node_databases", "Databases besides main.",
     [](const NodeCounts& node) { return node.databases; }},
    {"quorate_node_open_databases", "Databases besides main that the node has open.",
     [](const NodeCounts& node) { return node.open_databases; }},
    {"quorate_node_lacking_databases", "Databases that the node is fetching or repairing.",
     [](const NodeCounts& node) { return node.lacking_databases; }},
});

void append_nodes(std::string& out, const std::vector<NodeCounts>& nodes) {
  for (const NodeMetric& metric : kNodeMetrics) {
    append_metric_head(out, metric.name, "gauge", metric.help);
    for (const NodeCounts& node : nodes) {
      fmt::format_to(std::back_inserter(out), "{}{{node=\"{}\"}} {}\n", metric.name, node.id,
                     metric.value(node));
    }
  }
}

void append_transactions(std::string& out, const CoreCounts& counts) {
  append_metric_head(
      out, "quorate_transactions_total", "counter",
      "Transactions that this process was asked for: applied, or by the code of their problem.");
  fmt::format_to(std::back_inserter(out), "quorate_transactions_total{{result=\"applied\"}} {}\n",
                 counts.decided);
  for (std::size_t code = 0; code < kErrorCodes; ++code) {
    if (counts.refused[code] == 0) continue;
    fmt::format_to(std::back_inserter(out), "quorate_transactions_total{{result=\"{}\"}} {}\n",
                   to_string(static_cast<ErrorCode>(code)), counts.refused[code]);
  }
}

void append_gauge(std::string& out, std::string_view name, std::string_view help, double value) {
  append_metric_head(out, name, name.ends_with("_total") ? "counter" : "gauge", help);
  fmt::format_to(std::back_inserter(out), "{} {}\n", name, value);
}

// The names are those that Prometheus's own libraries use.
void append_process(std::string& out, std::chrono::steady_clock::duration uptime) {
  append_metric_head(out, "quorate_build_info", "gauge", "Always 1; its label tells the version.");
  fmt::format_to(std::back_inserter(out), "quorate_build_info{{version=\"{}\"}} 1\n", kVersion);
  const double seconds = std::chrono::duration<double>(uptime).count();
  append_gauge(out, "quorate_uptime_seconds", "Time since the process started serving.", seconds);
  rusage used{};
  getrusage(RUSAGE_SELF, &used);
  const auto to_seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  append_gauge(out, "process_cpu_seconds_total", "Processor time, of the user and the system.",
               to_seconds(used.ru_utime) + to_seconds(used.ru_stime));
  std::size_t pages = 0;
  std::ifstream("/proc/self/statm") >> pages >> pages;
  append_gauge(out, "process_resident_memory_bytes", "Memory in use.",
               static_cast<double>(pages) * static_cast<double>(sysconf(_SC_PAGESIZE)));
  std::error_code unknown;
  const fs::directory_iterator files("/proc/self/fd", unknown);
  append_gauge(out, "process_open_fds", "Open files and connections.",
               static_cast<double>(std::distance(begin(files), end(files))));
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  append_gauge(out, "process_max_fds", "Maximum number of open file descriptors.",
               static_cast<double>(limit.rlim_cur));
}

std::uint64_t size_of(const std::string& file) {
  std::error_code missing;
  const std::uintmax_t size = fs::file_size(file, missing);
  return missing ? 0 : size;
}

void append_disks(std::string& out, const std::vector<NodeConfig>& nodes) {
  std::string sizes;
  std::string free;
  for (const NodeConfig& node : nodes) {
    // The database is on another server.
    if (node.log.empty() || node.database.empty()) continue;
    fmt::format_to(std::back_inserter(sizes), "quorate_node_database_bytes{{node=\"{}\"}} {}\n",
                   node.id, size_of(node.database) + size_of(node.database + "-wal"));
    std::error_code unknown;
    const fs::space_info space = fs::space(node.log, unknown);
    if (unknown) continue;
    fmt::format_to(std::back_inserter(free), "quorate_node_disk_free_bytes{{node=\"{}\"}} {}\n",
                   node.id, space.available);
  }
  if (sizes.empty()) return;
  append_metric_head(out, "quorate_node_database_bytes", "gauge",
                     "What the database main and its write-ahead log take on the disk.");
  out += sizes;
  append_metric_head(out, "quorate_node_disk_free_bytes", "gauge", "Free space for the log.");
  out += free;
}

// As the leader sees the others. Only its process has these, so that each node is counted once.
void append_cluster(std::string& out, const ClusterStatus& cluster,
                    const std::vector<NodeCounts>& own) {
  const bool leads = std::ranges::any_of(own, &NodeCounts::leads);
  if (!leads) return;
  const auto append = [&](std::string_view name, std::string_view help, auto value) {
    append_metric_head(out, name, "gauge", help);
    for (const NodeStatus& node : cluster.nodes) {
      fmt::format_to(std::back_inserter(out), "{}{{node=\"{}\"}} {}\n", name, node.id, value(node));
    }
  };
  append("quorate_cluster_node_up", "1 if the node is running, as its leader sees it.",
         [](const NodeStatus& node) { return node.state == "running" ? 1 : 0; });
  append("quorate_cluster_node_lag_entries", "Decided entries that the node has not applied.",
         [](const NodeStatus& node) { return node.lag; });
  append("quorate_cluster_node_missing_links", "Running nodes that this one cannot reach.",
         [](const NodeStatus& node) { return node.missing_links.size(); });
}

void append_health(std::string& out, const Health& health) {
  append_gauge(out, "quorate_can_read", "1 if this process can serve reads, as /readyz says.",
               health.can_read.is_ok() ? 1 : 0);
  append_gauge(out, "quorate_can_commit", "1 if the cluster can commit writes.",
               health.can_commit.is_ok() ? 1 : 0);
  append_gauge(out, "quorate_safe_to_stop", "1 if the cluster would continue without this process.",
               health.safe_to_stop.is_ok() ? 1 : 0);
}

void append_writes(std::string& out) {
  const WriteHistograms& writes = write_histograms();
  append_metric_head(out, "quorate_log_sync_duration_seconds", "histogram",
                     "How long the disk took to make a part of the log durable.");
  append_histogram(out, "quorate_log_sync_duration_seconds", "", writes.log_syncs);
  append_metric_head(out, "quorate_commit_duration_seconds", "histogram",
                     "How long a batch took on the leader, from its first statement on.");
  append_histogram(out, "quorate_commit_duration_seconds", "", writes.commits);
  append_metric_head(out, "quorate_batch_transactions", "histogram",
                     "Transactions that were made durable together.");
  append_histogram(out, "quorate_batch_transactions", "", writes.batches);
}

// Without a pool, all are 0.
void append_subscribers(std::string& out, SubscriberPool* pool) {
  append_gauge(out, "quorate_subscribers", "Open feeds, live queries and long polls.",
               pool == nullptr ? 0 : static_cast<double>(pool->clients));
  append_gauge(out, "quorate_subscriber_memory_bytes",
               "Changes and results that are held for subscribers.",
               pool == nullptr ? 0 : static_cast<double>(pool->bytes()));
  append_gauge(out, "quorate_live_queries", "Different live queries that have subscribers.",
               pool == nullptr ? 0 : static_cast<double>(pool->live.count()));
  append_gauge(out, "quorate_live_query_runs_total", "Runs of live queries.",
               pool == nullptr ? 0 : static_cast<double>(pool->live.runs()));
}

void append_webhooks(std::string& out, const WebhookCounts& counts) {
  append_metric_head(out, "quorate_webhooks", "gauge",
                     "Webhooks that this process sends: delivering, retrying or stopped.");
  for (const auto& [state, count] :
       {std::pair("delivering", counts.delivering), std::pair("retrying", counts.retrying),
        std::pair("stopped", counts.stopped)})
    fmt::format_to(std::back_inserter(out), "quorate_webhooks{{state=\"{}\"}} {}\n", state, count);
  append_gauge(out, "quorate_webhook_deliveries_total", "Messages that a receiver has accepted.",
               static_cast<double>(counts.delivered));
  append_gauge(out, "quorate_webhook_failures_total", "Attempts to deliver a message that failed.",
               static_cast<double>(counts.failed));
  append_gauge(out, "quorate_webhook_delay_seconds",
               "Age of the oldest change that a webhook is sending or retrying; 0 if none.",
               static_cast<double>(counts.delay_ms) / 1'000);
}

void append_backup(std::string& out, std::uint64_t failures) {
  append_gauge(out, "quorate_backup_failures_total",
               "Attempts to keep the backup up to date that failed.",
               static_cast<double>(failures));
  const auto backup = backup_report().load();
  // Another process keeps it.
  if (!backup) return;
  append_gauge(out, "quorate_backup_check_failed",
               "1 if the leader's last attempt to restore the backup failed.",
               backup->check_failure.empty() ? 0 : 1);
  append_gauge(out, "quorate_backup_check_timestamp_seconds",
               "When a restore of the backup last passed its check; 0 if none has.",
               static_cast<double>(backup->checked_ms) / 1e3);
  if (backup->complete_ms == 0) return;
  append_gauge(out, "quorate_backup_index", "The last log entry in the backup.",
               static_cast<double>(backup->index));
  append_gauge(out, "quorate_backup_complete_timestamp_seconds",
               "Everything that was written before this time is in the backup.",
               static_cast<double>(backup->complete_ms) / 1e3);
}

void append_certificates(std::string& out, const std::set<std::string>& files) {
  if (files.empty()) return;
  constexpr std::string_view kName = "quorate_certificate_expiry_timestamp_seconds";
  append_metric_head(out, kName, "gauge", "When the certificate expires; 0 if it cannot be read.");
  for (const std::string& file : files)
    fmt::format_to(std::back_inserter(out), "{}{{file=\"{}\"}} {}\n", kName, label_text(file),
                   certificate_end_s(file));
}

// The text of a statement shows the schema, and may show values in double quotes. So whoever may
// not read all tables gets only the sums.
void append_statements(std::string& out, const StatementTimes& times,
                       const SharedValue<Rights>& rights) {
  const bool shows_text = !rights || rights->everywhere(Access::read);
  auto longest = times.longest(shows_text ? kStatements : std::numeric_limits<std::size_t>::max());
  if (longest.empty()) return;
  StatementTimes::Entry all{.form = "(all)"};
  if (!shows_text) {
    for (const StatementTimes::Entry* each : longest) {
      all.runs += each->runs;
      all.total_us += each->total_us;
    }
    longest = {&all};
  }
  const auto append = [&](std::string_view name, std::string_view help, auto value) {
    append_metric_head(out, name, "counter", help);
    for (const StatementTimes::Entry* each : longest) {
      fmt::format_to(std::back_inserter(out), "{}{{statement=\"{}\"}} {}\n", name,
                     label_text(each->form), value(*each));
    }
  };
  append("quorate_statement_runs_total", "Runs of clients' statements, without their values.",
         [](const StatementTimes::Entry& each) { return each.runs.load(); });
  append(
      "quorate_statement_seconds_total", "Total run time of each form of statement.",
      [](const StatementTimes::Entry& each) { return static_cast<double>(each.total_us) / 1e6; });
}

}  // namespace

HandlerResult get_metrics(const ClusterServices& services, const HttpRequest& request) {
  if (request.is_of_tenant) {
    co_return fail(ErrorCode::not_permitted,
                   "The metrics are about the whole cluster, and this login of user " +
                       request.context.user + " is limited to some databases.");
  }
  const JudgedProcess judged = services.judged();
  Health health = co_await judge_health(judged, request.context);
  const SettingsStatus settings = services.settings.status(health.cluster);
  const std::optional<std::size_t> lacking =
      co_await judge_backup_settings(judged, settings, health);
  HttpResponse response{.content_type = "text/plain; version=0.0.4; charset=utf-8"};
  std::string& out = response.body;
  append_process(out, std::chrono::steady_clock::now() - services.began);
  services.metrics.append(out);
  const CoreCounts counts = services.process.cluster.counts();
  append_transactions(out, counts);
  append_nodes(out, counts.nodes);
  append_disks(out, services.running.config().nodes);
  append_cluster(out, health.cluster, counts.nodes);
  append_health(out, health);
  append_writes(out);
  append_gauge(out, "quorate_served_databases",
               "Databases besides main that clients of this process are using.",
               static_cast<double>(services.databases.all().size() - 1));
  const ServedDatabase& main = services.main;
  append_subscribers(out, main.feeds ? &main.feeds->hub.pool() : nullptr);
  append_webhooks(out, main.webhooks ? main.webhooks->counts() : WebhookCounts());
  // Only the leader's process has these. If it cannot read, they would wait in vain too.
  if (std::ranges::any_of(counts.nodes, &NodeCounts::leads) && health.can_read.is_ok()) {
    const bool is_admin = !request.context.rights;
    out += co_await mount_metrics(services, is_admin);
    out += co_await volume_metrics(services, is_admin);
  }
  append_statements(out, main.activity.statements, request.context.rights);
  append_certificates(out, services.certificates);
  if (lacking) {
    append_gauge(out, "quorate_backup_unconfigured_nodes",
                 "Data nodes that lack a usable backup-to in a cluster that has had backups.",
                 static_cast<double>(*lacking));
  }
  append_gauge(out, "quorate_backup_split",
               "1 if nodes back up to different directories or buckets.",
               settings.backup_split.empty() ? 0 : 1);
  if (const auto failures = services.settings.applied().backup_failures())
    append_backup(out, *failures);
  co_return response;
}

}  // namespace quorate
