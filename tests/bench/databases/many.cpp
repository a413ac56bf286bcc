#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <atomic>
#include <fstream>
#include <future>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <thread>

#include "tests/bench/databases/parts.hpp"
#include "tests/bench/databases/tenants.hpp"
#include "tests/bench/http.hpp"
#include "tests/bench/process_usage.hpp"
#include "tests/bench/quantile.hpp"

namespace quorate::bench {
namespace {

using Milliseconds = std::chrono::duration<double, std::milli>;

constexpr std::size_t kFillers = 4;
constexpr std::chrono::seconds kIdleTime{20};
constexpr std::chrono::milliseconds kDescriptorPause{100};
constexpr double kMostMib = 512;
constexpr std::size_t kMostDescriptors = 1'000;
constexpr double kMostEmptyKib = 100;
constexpr Milliseconds kLatestReady{2'000};

std::string tenant_name(std::size_t number) {
  return fmt::format("tenant-{:06}", number);
}

// The most that any node has needed.
struct NodePeaks {
  std::uint64_t resident_kib = 0;
  std::size_t descriptors = 0;

  void look_at(const QuorateTarget& target) {
    for (const pid_t node : target.nodes()) {
      const std::filesystem::path process = fmt::format("/proc/{}", node);
      const auto open = std::distance(std::filesystem::directory_iterator(process / "fd"), {});
      descriptors = std::max(descriptors, static_cast<std::size_t>(open));
      std::ifstream status(process / "status");
      std::uint64_t kib = 0;
      for (std::string word; status >> word;) {
        if (word == "VmHWM:") status >> kib;
      }
      resident_kib = std::max(resident_kib, kib);
    }
  }
};

// Returns the cores that all nodes use together.
double idle_cores(TenantCluster& cluster, const BenchOptions& options) {
  cluster.wait_for_closing();
  const std::chrono::milliseconds time = options.quick ? options.run_time : kIdleTime;
  const ProcessUsage before = usage_of(cluster.target().nodes());
  std::this_thread::sleep_for(time);
  return (usage_of(cluster.target().nodes()).processor - before.processor) / time;
}

// Single creations vary too much, so this compares medians.
GoalRow create_tenants(const TenantCluster& cluster, std::size_t count) {
  std::vector<double> times;
  while (times.size() < count) {
    const auto begin = std::chrono::steady_clock::now();
    cluster.create(tenant_name(times.size()));
    times.push_back(Milliseconds(std::chrono::steady_clock::now() - begin).count());
  }
  const auto some = static_cast<std::ptrdiff_t>(std::clamp<std::size_t>(count / 4, 1, 100));
  const double first = quantile({times.begin(), times.begin() + some}, 0.5);
  const double last = quantile({times.end() - some, times.end()}, 0.5);
  return {.what = fmt::format("a creation, median of the last {}", some),
          .measured = fmt::format("{:.2f} ms", last),
          .base = fmt::format("of the first, {:.2f} ms", first),
          .ratio = last / first,
          .goal = "at most 2",
          .holds = last <= 2 * first};
}

// A database has no files until it is used.
void fill_tenants(TenantCluster& cluster, std::size_t count, NodePeaks& peaks) {
  std::atomic<std::size_t> next = 0;
  const auto fill = [&] {
    for (std::size_t number = next++; number < count; number = next++)
      cluster.execute(tenant_name(number), {kCreateTable, insert_rows_sql(0, 100)});
  };
  std::vector<std::future<void>> fillers;
  while (fillers.size() < kFillers) fillers.push_back(std::async(std::launch::async, fill));
  for (std::future<void>& filler : fillers) {
    while (filler.wait_for(kDescriptorPause) != std::future_status::ready)
      peaks.look_at(cluster.target());
    filler.get();
  }
  peaks.look_at(cluster.target());
}

double allocated_kib(const TenantCluster& cluster, const std::string& id) {
  constexpr double kBlocksInKib = 2;
  double kib = 0;
  for (const std::filesystem::path& file : cluster.files_of(0, id)) {
    struct stat status{};
    if (::stat(file.c_str(), &status) == 0)
      kib += static_cast<double>(status.st_blocks) / kBlocksInKib;
  }
  return kib;
}

// Returns the time from the start of the processes until all of them are ready.
Milliseconds restart_nodes(QuorateTarget& target, const std::vector<std::size_t>& nodes) {
  for (const std::size_t node : nodes) {
    if (!target.process(node).stop()) throw std::runtime_error("a node did not stop cleanly");
  }
  const auto begin = std::chrono::steady_clock::now();
  for (const std::size_t node : nodes) target.process(node).start_again();
  for (const std::size_t node : nodes) {
    const auto is_ready = [&] {
      return call(target.ports().at(node), {"GET", "/readyz", ""}).status == 200;
    };
    wait_until("a node is ready", is_ready, {&target.process(node)}, std::chrono::minutes(2));
  }
  return std::chrono::steady_clock::now() - begin;
}

GoalRow ready_row(std::string what, Milliseconds time) {
  return {.what = std::move(what),
          .measured = fmt::format("{:.0f} ms", time.count()),
          .goal = "at most 2,000 ms",
          .holds = time <= kLatestReady};
}

void measure_restarts(TenantCluster& cluster, std::size_t count, GoalRows& rows) {
  Milliseconds slowest{0};
  for (const std::size_t node : {2U, 1U, 0U})
    slowest = std::max(slowest, restart_nodes(cluster.target(), {node}));
  rows.push_back(ready_row("ready after a restart, the slowest of the nodes", slowest));
  rows.push_back(
      ready_row("ready after a restart of all nodes", restart_nodes(cluster.target(), {0, 1, 2})));
  for (const std::size_t number : {std::size_t{0}, count - 1}) {
    const nlohmann::json answer =
        cluster.post(tenant_name(number), "/v1/query", {{"sql", "SELECT count(*) FROM account"}});
    if (answer.at("rows").at(0).at(0) != 100)
      throw std::runtime_error(tenant_name(number) + " has lost rows");
  }
}

}  // namespace

void measure_many(const BenchOptions& options, GoalRows& rows) {
  TenantCluster cluster(options);
  const double alone = idle_cores(cluster, options);
  // The first creation also upgrades the cluster, which would flatter the last.
  const std::string empty = cluster.create("empty");
  cluster.post("empty", "/v1/query", {{"sql", "SELECT count(*) FROM sqlite_schema"}});
  rows.push_back(create_tenants(cluster, options.tenants));
  NodePeaks peaks;
  fill_tenants(cluster, options.tenants, peaks);
  const double many = idle_cores(cluster, options);
  peaks.look_at(cluster.target());
  const std::string tenants = fmt::format("{} databases of 100 rows", options.tenants);
  const double mib = static_cast<double>(peaks.resident_kib) / 1024;
  rows.push_back({.what = tenants + ": peak memory of a node",
                  .measured = fmt::format("{:.0f} MiB", mib),
                  .goal = "at most 512 MiB",
                  .holds = mib <= kMostMib});
  rows.push_back({.what = "peak descriptors of a node",
                  .measured = std::to_string(peaks.descriptors),
                  .goal = "at most 1,000",
                  .holds = peaks.descriptors <= kMostDescriptors});
  const double kib = allocated_kib(cluster, empty);
  rows.push_back({.what = "disk of an empty database that has been opened",
                  .measured = fmt::format("{:.0f} KiB", kib),
                  .goal = "at most 100 KiB",
                  .holds = kib <= kMostEmptyKib});
  rows.push_back({.what = "idle processor time of all nodes",
                  .measured = fmt::format("{:.2f}% of a core", 100 * many),
                  .base = fmt::format("main alone, {:.2f}%", 100 * alone),
                  .ratio = alone > 0 ? std::optional(many / alone) : std::nullopt,
                  .goal = "at most 2",
                  .holds = many <= 2 * alone});
  measure_restarts(cluster, options.tenants, rows);
  cluster.stop();
}

}  // namespace quorate::bench
