// The table of tenants: the latency of one database while another is flooded in various ways.
#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "tests/bench/databases/flood.hpp"
#include "tests/bench/databases/parts.hpp"
#include "tests/bench/databases/tenants.hpp"
#include "tests/bench/http.hpp"
#include "tests/bench/report.hpp"

namespace quorate::bench {
namespace {

constexpr double kMaxTenantSlowdown = 10;
// A virtual disk may pause for 100 ms without any load. One such pause must not decide a p99.
constexpr std::chrono::milliseconds kFloodTime{20'000};

std::string query_body(const std::string& sql) {
  return nlohmann::json{{"sql", sql}}.dump();
}

std::string write_body(const std::string& sql) {
  return R"({"statements":[)" + query_body(sql) + "]}";
}

// -1: endless.
std::string from_numbers(const std::string& columns, int count) {
  return fmt::format(
      "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT {}) SELECT {} FROM n",
      count, columns);
}

std::vector<FloodKind> flood_kinds(bool is_quick) {
  const int scale = is_quick ? 1 : 100;
  const std::string query = "/v1/query";
  const std::string write = "/v1/transactions";
  const std::string insert = "INSERT INTO t ";
  std::string rows = R"({"statements":[{"sql":"DELETE FROM t WHERE rowid = ?",)"
                     R"("allow_no_rows":true,"params_batch":[[0])";
  for (int i = 0; i < 800 * scale; ++i) rows += fmt::format(R"(,["{:x>95}"])", i);
  return {
      {"endless queries", 500, query, query_body(from_numbers("count(*)", -1))},
      {"queries over 20,000 rows", 500, query, query_body(from_numbers("count(*)", 20'000))},
      {"reads by key", 500, query, query_body("SELECT v FROM t WHERE rowid = 1")},
      {"results of 10 MB", 16, query, query_body(from_numbers("hex(zeroblob(100))", 500 * scale))},
      {"endless streams", 80, query, query_body(from_numbers("i, hex(zeroblob(100))", -1)), true},
      {"small writes", 500, write, write_body(insert + "VALUES (1)")},
      {"endless writes", 100, write, write_body(insert + from_numbers("count(*)", -1))},
      {"bodies of 8 MB", 16, write, rows + "]}]}"},
      {"open transactions of 30 MB", 12, write + "/interactive",
       write_body(insert + from_numbers("randomblob(100000)", 3 * scale))},
      {"writes of 10 MB", 4, write,
       write_body(insert + from_numbers("randomblob(100000)", scale))}};
}

class SameRequest final : public Workload {
 public:
  explicit SameRequest(PreparedRequest request) : request_(std::move(request)) {}
  std::string_view next(std::size_t /*connection*/) override { return request_.bytes(); }
  bool accept(std::size_t /*connection*/, const Response& /*response*/) override { return true; }

 private:
  const PreparedRequest request_;
};

struct QuietTenant {
  RunResult reads;
  RunResult writes;
  RunResult probes;
};

// Its query is no read by key, so it needs a reader thread.
QuietTenant run_quiet_tenant(std::uint16_t port, std::chrono::milliseconds time) {
  const auto start = [=](double per_second, const PreparedRequest& request) {
    return std::async(std::launch::async, [=] {
      SameRequest workload(request);
      return run_load(
          {.port = port, .connections = 16, .arrivals_per_second = per_second, .duration = time},
          workload);
    });
  };
  auto reads = start(200, {"POST", "/db/quiet/v1/query", query_body("SELECT v FROM t LIMIT 10")});
  auto writes =
      start(100, {"POST", "/db/quiet/v1/transactions", write_body("INSERT INTO t VALUES (1)")});
  auto probes = start(20, {"GET", "/readyz", ""});
  return {.reads = reads.get(), .writes = writes.get(), .probes = probes.get()};
}

// Returns the best of several runs, because a pause of the disk would make any flood look harmless.
QuietTenant run_tenant_alone(std::uint16_t port, std::chrono::milliseconds time) {
  std::vector<QuietTenant> runs(3);
  for (QuietTenant& run : runs) {
    run = run_quiet_tenant(port, time / 2);
    require_no_errors(run.reads);
    require_no_errors(run.writes);
  }
  return std::ranges::min(runs, {}, [](const auto& run) { return run.writes.latency.at(0.99); });
}

GoalRow tenant_row(std::string what, const QuietTenant& usual, const QuietTenant& beside) {
  const auto p99 = [](const RunResult& run) { return run.latency.at(0.99); };
  const auto both = [&](const QuietTenant& runs) {
    return time_text(p99(runs.reads)) + "; " + time_text(p99(runs.writes));
  };
  using Seconds = std::chrono::duration<double>;
  const double ratio = std::max(Seconds(p99(beside.reads)) / p99(usual.reads),
                                Seconds(p99(beside.writes)) / p99(usual.writes));
  const std::uint64_t errors = beside.reads.errors + beside.writes.errors;
  return {.what = std::move(what),
          .measured = both(beside) + (errors == 0 ? "" : fmt::format(", {} errors", errors)) +
                      (beside.probes.errors == 0 ? "" : ", not ready"),
          .base = "alone, " + both(usual),
          .ratio = ratio,
          .goal = "at most 10, and ready",
          .holds = ratio <= kMaxTenantSlowdown && errors + beside.probes.errors == 0};
}

}  // namespace

void measure_tenants(const BenchOptions& options, GoalRows& rows) {
  TenantCluster cluster(options);
  const auto create = [&cluster](const std::string& name) {
    cluster.create(name);
    cluster.execute(name, {"CREATE TABLE t (v)"});
  };
  create("quiet");
  const std::chrono::milliseconds time = options.quick ? options.run_time : kFloodTime;
  const QuietTenant usual = run_tenant_alone(cluster.port(), time);
  for (FloodKind& kind : flood_kinds(options.quick)) {
    if (!std::regex_search(kind.what, options.loads)) continue;
    if (options.quick) kind.connections = 2;
    create("loud");
    {
      const Flood flood(cluster.port(), "loud", kind);
      const QuietTenant beside = run_quiet_tenant(cluster.port(), time);
      if (flood.is_mistaken()) throw std::runtime_error("the server refuses " + kind.what);
      rows.push_back(
          tenant_row(fmt::format("p99 of reads; writes, beside {} clients with {} ({} served)",
                                 kind.connections, kind.what, flood.served()),
                     usual, beside));
    }
    // This ends the requests that are left.
    if (call(cluster.port(), {"DELETE", "/v1/databases/loud", ""}).status != 204)
      throw std::runtime_error("the flooded database cannot be deleted");
    std::this_thread::sleep_for(options.run_time);
  }
  cluster.stop();
}

}  // namespace quorate::bench
