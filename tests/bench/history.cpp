// What the history of rows and its subscribers cost a cluster of three processes.
#include <fmt/format.h>
#include <sys/resource.h>
#include <algorithm>
#include <array>
#include <deque>
#include <future>
#include <memory>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "tests/bench/benchmarks.hpp"
#include "tests/bench/event_feed.hpp"
#include "tests/bench/process_usage.hpp"
#include "tests/bench/quantile.hpp"
#include "tests/bench/quorate_target.hpp"
#include "tests/bench/report.hpp"
#include "tests/bench/run_target.hpp"
#include "tests/bench/scratch_directory.hpp"

namespace quorate::bench {
namespace {

using HistoryClock = std::chrono::steady_clock;

constexpr std::string_view kProgressEvent = R"("type":"progress")";
constexpr std::string_view kTransactionEvent = R"("type":"transaction")";
// The default of --feed-progress-ms.
constexpr std::chrono::milliseconds kProgressEvery{10'000};

// A cluster with one setting of the history. All of them run at the same time.
class HistoryVariant {
 public:
  // `table` has a history, unless it is empty.
  HistoryVariant(const BenchOptions& bench, std::string_view table)
      : bench_(bench),
        directory_(bench.directory),
        target_({.topology = Topology::three_processes,
                 .binary = bench.server,
                 .flags = {fmt::format("--max-connections={}", 2 * bench.subscribers + 2'000),
                           fmt::format("--max-subscribers={}", 2 * bench.subscribers + 10)}},
                directory_.path()),
        inserts_(target_.inserts(bench.connections, kSmallRowBytes)) {
    call_json(port(), "POST", "/v1/transactions",
              R"sql({"statements":[{"sql":"CREATE TABLE other (id INTEGER PRIMARY KEY)"}]})sql");
    if (!table.empty())
      call_json(port(), "PUT", "/v1/history", fmt::format(R"({{"tables":["{}"]}})", table));
  }

  std::uint16_t port() const { return target_.port(); }
  QuorateTarget& target() { return target_; }
  // Of each burst that counts.
  const std::vector<double>& rates() const { return rates_; }
  // The median processor time of all nodes for one write.
  double processor_us() const { return quantile(processor_us_, 0.5); }
  double leader_mib() const {
    return static_cast<double>(usage_of({target_.nodes().front()}).resident_kib) / 1024;
  }

  void run_burst(bool counts) {
    const RunResult run = run_target(
        target_, {.port = port(), .connections = bench_.connections, .duration = bench_.run_time},
        *inserts_);
    if (run.errors > 0) throw std::runtime_error(run.first_error);
    if (!counts) return;
    rates_.push_back(run.per_second());
    processor_us_.push_back(run.node_cores * 1e6 / std::max(run.per_second(), 1.0));
  }

 private:
  const BenchOptions& bench_;
  ScratchDirectory directory_;
  QuorateTarget target_;
  std::unique_ptr<Workload> inserts_;
  std::vector<double> rates_;
  std::vector<double> processor_us_;
};

// Each watches one row of the table that is written to, and that row does not change.
std::deque<EventFeed> open_idle_feeds(std::uint16_t port, std::size_t count) {
  constexpr std::size_t kOpenedAtOnce = 50;
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
  std::deque<EventFeed> feeds;
  for (std::size_t number = 0; number < count + kOpenedAtOnce; ++number) {
    if (number < count)
      feeds.emplace_back(port, fmt::format("tables=account&id=eq.{}", kSmallestNumber - number));
    if (number >= kOpenedAtOnce) feeds[number - kOpenedAtOnce].wait_for(kProgressEvent);
  }
  return feeds;
}

// Notes when each write of one connection is sent.
class TimedWrites : public Workload {
 public:
  explicit TimedWrites(std::unique_ptr<Workload> writes) : writes_(std::move(writes)) {}

  std::string_view next(std::size_t connection) override {
    sent_.push_back(HistoryClock::now());
    return writes_->next(connection);
  }
  bool accept(std::size_t connection, const Response& response) override {
    return writes_->accept(connection, response);
  }
  const std::vector<HistoryClock::time_point>& sent() const { return sent_; }

 private:
  std::unique_ptr<Workload> writes_;
  std::vector<HistoryClock::time_point> sent_;
};

struct Delivery {
  double write_us = 0;
  double event_us = 0;
};

// Returns the medians of the times from sending a write to its response, and to its event. The
// second includes the commit itself, which no client can observe.
Delivery measure_delivery(QuorateTarget& target, std::uint16_t port, std::uint64_t writes) {
  EventFeed feed(port, "tables=account");
  feed.wait_for(kProgressEvent);
  auto arrivals = std::async(std::launch::async, [&feed, writes] {
    std::vector<HistoryClock::time_point> times;
    while (times.size() < writes) {
      feed.wait_for(kTransactionEvent);
      times.push_back(HistoryClock::now());
    }
    return times;
  });
  TimedWrites timed(target.inserts(1, kSmallRowBytes));
  const RunResult run = run_load(
      {.port = target.port(), .duration = std::chrono::minutes(2), .operations = writes}, timed);
  if (run.errors > 0) throw std::runtime_error(run.first_error);
  using Microseconds = std::chrono::duration<double, std::micro>;
  std::vector<double> delays;
  for (const HistoryClock::time_point arrived : arrivals.get())
    delays.push_back(Microseconds(arrived - timed.sent().at(delays.size())).count());
  return {.write_us = Microseconds(run.latency.at(0.5)).count(), .event_us = quantile(delays, 0.5)};
}

// Compares bursts that ran in immediate succession.
nlohmann::json rate_row(std::string_view what, const HistoryVariant& ours, std::string_view base,
                        const HistoryVariant& theirs, std::string_view goal) {
  std::vector<double> shares;
  for (std::size_t i = 0; i < ours.rates().size(); ++i)
    shares.push_back(ours.rates()[i] / theirs.rates()[i]);
  return {{"what", what},
          {"measured", fmt::format("{:.0f} writes/s, {:.1f} µs of processor time each",
                                   quantile(ours.rates(), 0.5), ours.processor_us())},
          {"base", base},
          {"ratio", quantile(shares, 0.5)},
          {"spread", fmt::format("{:.2f}–{:.2f}", quantile(shares, 0.25), quantile(shares, 0.75))},
          {"goal", goal}};
}

nlohmann::json delivery_row(std::string_view where, const Delivery& delivery) {
  return {{"what", fmt::format("from sending a write to its event on {}, p50", where)},
          {"measured", fmt::format("{:.0f} µs", delivery.event_us)},
          {"base", fmt::format("its response, {:.0f} µs", delivery.write_us)},
          {"ratio", delivery.event_us / delivery.write_us},
          {"goal", "at most 2"}};
}

nlohmann::json memory_row(std::string_view what, double mib, std::size_t subscribers) {
  return {{"what", what},
          {"measured", fmt::format("{:+.0f} MiB, {:.1f} KiB each", mib,
                                   mib * 1024 / static_cast<double>(subscribers))},
          {"goal", "at most 300 MiB for 10,000"}};
}

// Progress marks also take their time during the bursts of the other clusters, so no ratio shows
// it.
nlohmann::json quiet_row(std::string_view what, QuorateTarget& target,
                         std::chrono::milliseconds time) {
  const std::vector<pid_t> leader{target.nodes().front()};
  const ProcessUsage before = usage_of(leader);
  std::this_thread::sleep_for(time);
  const double cores = (usage_of(leader).processor - before.processor) / time;
  return {{"what", what}, {"measured", fmt::format("{:.1f}% of a core", 100 * cores)}};
}

void print_history_table(const nlohmann::json& rows, const BenchOptions& options) {
  fmt::print(
      "| three processes, {} connections, {} rounds | measured | compared with | ratio | middle "
      "half of the ratios | goal |\n|---|---:|---|---:|---:|---|\n",
      options.connections, options.rounds);
  for (const nlohmann::json& row : rows) {
    const auto text = [&row](const char* name) { return row.value(name, ""); };
    fmt::print("| {} | {} | {} | {} | {} | {} |\n", text("what"), text("measured"), text("base"),
               row.contains("ratio") ? fmt::format("{:.2f}", row.value("ratio", 0.0)) : "",
               text("spread"), text("goal"));
  }
}

}  // namespace

bool measure_history(const BenchOptions& options) {
  std::filesystem::create_directories(options.directory);
  const nlohmann::json conditions = describe_conditions(options.directory, options.commit);
  HistoryVariant off(options, "");
  // Shows how much results vary by noise.
  HistoryVariant control(options, "");
  HistoryVariant other(options, "other");
  HistoryVariant on(options, "account");
  HistoryVariant watched(options, "account");
  const double before_mib = watched.leader_mib();
  std::deque<EventFeed> idle = open_idle_feeds(watched.port(), options.subscribers);
  const double opened_mib = watched.leader_mib() - before_mib;

  std::array order{&control, &other, &off, &on, &watched};
  for (int round = 0; round <= options.rounds; ++round) {
    for (HistoryVariant* const variant : order) variant->run_burst(round > 0);
    std::ranges::reverse(order);
  }
  const double loaded_mib = watched.leader_mib() - on.leader_mib();
  const nlohmann::json quiet = quiet_row("their leader without writes", watched.target(),
                                         options.quick ? options.run_time : kProgressEvery);
  if (!std::ranges::all_of(idle, &EventFeed::is_open))
    throw std::runtime_error("the server has ended the feed of an idle subscriber");
  idle.clear();
  const std::uint64_t writes = options.quick ? 20 : 3'000;
  const Delivery on_leader = measure_delivery(on.target(), on.port(), writes);
  const Delivery on_follower = measure_delivery(on.target(), on.target().ports().at(1), writes);
  bool is_clean = true;
  for (HistoryVariant* const variant : order) is_clean = variant->target().stop() && is_clean;

  const std::string idlers = fmt::format("{} idle subscribers", options.subscribers);
  const nlohmann::json rows{
      rate_row("history off, in a second cluster", control, "history off", off, "1: the noise"),
      rate_row("history on for another table", other, "history off", off, "1"),
      rate_row("history on for the table", on, "history off", off, "at least 0.75"),
      rate_row("and " + idlers + " on the leader", watched, "history on", on, "at least 0.90"),
      memory_row("memory of " + idlers + ", once open", opened_mib, options.subscribers),
      memory_row("the same after all writes", loaded_mib, options.subscribers),
      quiet,
      delivery_row("the leader", on_leader),
      delivery_row("a follower", on_follower)};
  print_history_table(rows, options);
  fmt::print("\nHistory off: {:.0f} writes/s, {:.1f} µs each.\n\n{}\n", quantile(off.rates(), 0.5),
             off.processor_us(), conditions_to_markdown(conditions));
  const nlohmann::json report{
      {"conditions", conditions}, {"connections", options.connections}, {"history", rows}};
  fmt::print("Written to {}\n", write_json(options.directory, "history", report).string());
  return is_clean;
}

}  // namespace quorate::bench
