#include "tests/bench/goals.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

#include "tests/bench/quantile.hpp"
#include "tests/bench/targets.hpp"
#include "tests/bench/work/disciplines.hpp"
#include "tests/bench/work/side_by_side.hpp"
#include "tests/bench/workloads.hpp"

namespace quorate::bench {
namespace {

constexpr std::array kTopologies{kEmbedded, kThreeProcesses, kTwoAndWitness};

std::optional<double> ratio(double above, double below) {
  if (below <= 0) return std::nullopt;
  return above / below;
}

// A load on a target.
struct Side {
  const char* target;
  const char* name;
  std::size_t connections;
};

double median_us(const RunResult& run) {
  return static_cast<double>(run.latency.at(0.5).count());
}

class Judge {
 public:
  explicit Judge(const std::vector<Measurement>& measurements) : measurements_(measurements) {}

  // Compares with the best of the others.
  Goal times(std::string text, double least, Side ours, const std::vector<Side>& others) const {
    Goal goal{.text = std::move(text), .bound = least};
    for (const Side& other : others) {
      if (const auto value = compare(ours, other, &RunResult::per_second))
        goal.value = std::min(*value, goal.value.value_or(*value));
    }
    return goal;
  }
  Goal times(const char* name, std::size_t connections, double least, const char* other) const {
    return times(fmt::format("{}, {} connections, times {}", name, connections, other), least,
                 {kThreeProcesses, name, connections}, {{other, name, connections}});
  }
  Goal steps(const char* name, double least) const {
    return times(fmt::format("{}, with early lock release, times {}", name, kPostgres), least,
                 {kEarlyRelease, name, kStepConnections}, {{kPostgres, name, kStepConnections}});
  }

  std::optional<double> compare(Side ours, Side theirs, const Figure& figure) const {
    const Measurement* const above = find(measurements_, ours.target, ours.name, ours.connections);
    const Measurement* const below =
        find(measurements_, theirs.target, theirs.name, theirs.connections);
    if (above == nullptr || below == nullptr) return std::nullopt;
    return quantile(ratios_of(*above, *below, figure), 0.5);
  }

 private:
  const std::vector<Measurement>& measurements_;
};

// Returns the targets in the order of their first measurement.
std::vector<std::string> targets_of(const std::vector<Measurement>& measurements) {
  std::vector<std::string> targets;
  for (const Measurement& measurement : measurements) {
    if (std::ranges::find(targets, measurement.target) == targets.end())
      targets.push_back(measurement.target);
  }
  return targets;
}

bool is_ours(const std::string& target) {
  return std::ranges::find(kTopologies, target) != kTopologies.end();
}

}  // namespace

const Measurement* find(const std::vector<Measurement>& measurements, const std::string& target,
                        const std::string& name, std::size_t connections) {
  const auto found = std::ranges::find_if(measurements, [&](const Measurement& measurement) {
    return measurement.target == target && measurement.name == name &&
           measurement.connections == connections;
  });
  return found == measurements.end() ? nullptr : &*found;
}

std::vector<Goal> judge(const std::vector<Measurement>& measurements, std::size_t many) {
  const Judge judge(measurements);
  Goal steady{.text = fmt::format("p99 of p50 at {} connections, the worst load", many),
              .bound = 4,
              .is_most = true};
  Goal memory{.text = "MiB of a node, the most after a burst", .bound = 256, .is_most = true};
  for (const Measurement& each : measurements) {
    if (each.target != kThreeProcesses && each.target != kEarlyRelease) continue;
    memory.value = std::max(memory.value, {static_cast<double>(each.node_resident_kib()) / 1024});
    if (each.connections != many) continue;
    steady.value = std::max(steady.value, ratio(static_cast<double>(each.latency(0.99).count()),
                                                static_cast<double>(each.latency(0.5).count())));
  }
  return {
      judge.times(kInserts, many, 0.85, kCopies),
      judge.times(kInserts, many, 3.5, kPostgres),
      judge.times(kInserts, many, 7, kRqlite),
      {.text = "one connection, p50, of PostgreSQL's",
       .bound = 0.85,
       .is_most = true,
       .value = judge.compare({kThreeProcesses, kInserts, 1}, {kPostgres, kInserts, 1}, median_us)},
      judge.times(kLinearizableReads, many, 0.65, kEcho),
      judge.times("a stream, times rqlite's best durable way", 15,
                  {kThreeProcesses, kStream, kStreamConnections},
                  {{kRqlite, kStream, kStreamConnections}, {kRqlite, kQueue, kStreamConnections}}),
      judge.times(kBulkInserts, 1, 0.33, kSqlite),
      judge.times(kTransfers, many, 3, kPostgres),
      judge.steps(kTransferSteps, 0.6),
      judge.steps(kFarTransferSteps, 0.6),
      judge.steps(kSpreadTransferSteps, 1),
      judge.times(kIndexedInserts, many, 1.2, kPostgres),
      judge.times("inserts with TLS and a token, of plain", 0.8, {kSecure, kNotes, many},
                  {{kThreeProcesses, kNotes, many}}),
      steady,
      memory};
}

std::string to_markdown(const std::vector<Goal>& goals) {
  std::string text = "| three processes | measured | goal | |\n|---|--:|--:|---|\n";
  for (const Goal& goal : goals) {
    text += fmt::format("| {} | {} | {} {} | {} |\n", goal.text,
                        goal.value ? fmt::format("{:.2f}", *goal.value) : "not measured",
                        goal.is_most ? "at most" : "at least", goal.bound,
                        goal.is_met() ? "met" : "not met");
  }
  return text;
}

nlohmann::json to_json(const std::vector<Goal>& goals) {
  nlohmann::json list = nlohmann::json::array();
  for (const Goal& goal : goals) {
    list.push_back({{"goal", goal.text},
                    {"bound", goal.bound},
                    {"measured", goal.value ? nlohmann::json(*goal.value) : nlohmann::json()},
                    {"met", goal.is_met()}});
  }
  return list;
}

std::string ratios_to_markdown(const std::vector<Measurement>& measurements) {
  const std::vector<std::string> targets = targets_of(measurements);
  std::string text = "| how many times the rate of |";
  std::string line = "|---|";
  for (const std::string& target : targets) {
    text += is_ours(target) ? "" : fmt::format(" {} |", target);
    line += is_ours(target) ? "" : "---:|";
  }
  text += '\n' + line + '\n';
  for (const Measurement& ours : measurements) {
    if (!is_ours(ours.target)) continue;
    text += fmt::format("| {}, {}: {} |", ours.name, ours.connections, ours.target);
    for (const std::string& target : targets) {
      if (is_ours(target)) continue;
      const Measurement* const other = find(measurements, target, ours.name, ours.connections);
      const std::optional<double> value =
          other == nullptr ? std::nullopt : ratio(ours.median(), other->median());
      text += value ? fmt::format(" {:.2f} |", *value) : " |";
    }
    text += '\n';
  }
  return text;
}

}  // namespace quorate::bench
