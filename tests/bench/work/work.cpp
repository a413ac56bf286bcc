#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <list>
#include <nlohmann/json.hpp>
#include <random>
#include <span>
#include <utility>

#include "tests/bench/floor.hpp"
#include "tests/bench/goals.hpp"
#include "tests/bench/quorate_target.hpp"
#include "tests/bench/work/disciplines.hpp"
#include "tests/bench/work/side_by_side.hpp"

namespace quorate::bench {
namespace {

constexpr std::chrono::milliseconds kLinkDelay{2};
constexpr std::uint64_t kLargeRowsPerGb = 1'000'000;

TargetKind three_processes(std::string name, QuorateOptions options) {
  options.topology = Topology::three_processes;
  return {std::move(name), [options](const std::filesystem::path& directory) {
            return std::make_unique<QuorateTarget>(options, directory);
          }};
}

// Early lock release affects only transactions over several requests.
bool takes_part(const std::string& target, const Discipline& discipline) {
  return target != kEarlyRelease || discipline.name.contains(kTransferSteps);
}

class Contest {
 public:
  explicit Contest(const BenchOptions& options) : options_(options) {}

  void run() {
    const DataSizes sizes = options_.quick ? DataSizes{1'000, 1'000} : DataSizes{};
    const std::size_t many = options_.connections;
    std::vector<TargetKind> near = databases({});
    if (options_.others.empty()) {
      near.push_back(three_processes(kSecure, {.binary = options_.server, .is_secure = true}));
      std::ranges::copy(baseline_targets(), std::back_inserter(near));
    }
    take_turns(near, sizes, near_disciplines(sizes, many));
    take_turns(databases(kLinkDelay), sizes, far_disciplines(sizes, many));
    if (options_.others.empty()) take_turns(databases({}), sizes, spread_disciplines(sizes));
    if (options_.large_gb != 0) run_large();
  }

  const std::vector<Measurement>& measurements() const { return measurements_; }
  const nlohmann::json& about() const { return about_; }
  bool is_clean() const { return is_clean_; }

 private:
  // One after the other: side by side, they would take each other's memory, and three times the
  // disk. Builds alternate if they fit, since a machine's speed changes more than they differ.
  void run_large() {
    const DataSizes sizes{.large_rows =
                              options_.quick ? 1'000 : options_.large_gb * kLargeRowsPerGb};
    const std::vector<TargetKind> kinds = databases({});
    // Three copies and their logs. rqlite keeps a snapshot beside each.
    const auto bytes_of = [&sizes](const TargetKind& kind) -> std::uint64_t {
      return sizes.large_rows * (kind.name == kRqlite ? 8'000 : 5'000);
    };
    const auto fits = [this](std::uint64_t bytes) {
      return std::filesystem::space(options_.directory).available >= bytes;
    };
    if (!options_.others.empty() && fits(kinds.size() * bytes_of(kinds.front())))
      return take_turns(kinds, sizes, large_disciplines(sizes, options_.connections));
    for (const TargetKind& kind : kinds) {
      if (kind.name == kEarlyRelease) continue;
      const std::uint64_t bytes = bytes_of(kind);
      if (fits(bytes)) {
        take_turns({&kind, 1}, sizes, large_disciplines(sizes, options_.connections));
      } else {
        fmt::print("{} is not measured with the large database: it needs {} GB of disk\n\n",
                   kind.name, bytes / 1'000'000'000);
      }
    }
  }

  std::vector<TargetKind> databases(std::chrono::microseconds delay) const {
    std::vector kinds{
        three_processes(kThreeProcesses,
                        {.binary = options_.server, .flags = options_.flags, .link_delay = delay})};
    for (const std::filesystem::path& other : options_.others) {
      kinds.push_back(
          three_processes(fmt::format("{} ({})", other.filename().string(), kinds.size()),
                          {.binary = other, .link_delay = delay}));
    }
    if (!options_.others.empty()) return kinds;
    kinds.push_back(three_processes(
        kEarlyRelease,
        {.binary = options_.server, .flags = {"--early-lock-release=on"}, .link_delay = delay}));
    std::ranges::copy(sql_peers(delay), std::back_inserter(kinds));
    return kinds;
  }

  void take_turns(std::span<const TargetKind> kinds, const DataSizes& sizes,
                  std::vector<Discipline> disciplines) {
    std::erase_if(disciplines, [this](const Discipline& each) {
      return !std::regex_search(fmt::format("{}, {}", each.name, each.connections), options_.loads);
    });
    if (disciplines.empty()) return;
    const bool needs_tables = std::ranges::any_of(disciplines, &Discipline::needs_tables);
    std::list<Entrant> entrants;
    std::vector<Entrant*> order;
    for (const TargetKind& kind : kinds) {
      const auto is_for_it = [&kind](const Discipline& each) {
        return takes_part(kind.name, each);
      };
      if (!kind.name.contains(options_.only) || std::ranges::none_of(disciplines, is_for_it))
        continue;
      order.push_back(&entrants.emplace_back(kind, options_));
      if (needs_tables) order.back()->set_up(sizes);
      const Target& target = order.back()->target();
      about_[kind.name] = {
          {"name", kind.name}, {"version", target.version()}, {"durability", target.durability()}};
    }
    Measurement bare{.name = kBulkInserts, .target = kSqlite};
    for (int round = 0; round < options_.rounds; ++round) {
      for (const Discipline& discipline : disciplines) {
        std::ranges::shuffle(order, random_);
        for (Entrant* const entrant : order) {
          if (takes_part(entrant->name(), discipline)) entrant->run(discipline);
        }
        if (discipline.name != kBulkInserts) continue;
        const ScratchDirectory directory(options_.directory);
        bare.runs.push_back(measure_bare_sqlite(directory.path(), options_.run_time, kBulkRows));
      }
    }
    for (Entrant& entrant : entrants) is_clean_ = entrant.finish(measurements_) && is_clean_;
    if (!bare.runs.empty()) measurements_.push_back(std::move(bare));
  }

  const BenchOptions& options_;
  std::vector<Measurement> measurements_;
  nlohmann::json about_ = nlohmann::json::object();
  std::minstd_rand random_{1};
  bool is_clean_ = true;
};

}  // namespace

bool measure_work(const BenchOptions& options) {
  std::filesystem::create_directories(options.directory);
  nlohmann::json conditions = describe_conditions(options.directory, options.commit);
  Contest contest(options);
  contest.run();
  const std::vector<Measurement>& measurements = contest.measurements();
  conditions["targets"] = contest.about();
  const std::vector<Goal> goals = judge(measurements, options.connections);
  fmt::print("{}\n", side_by_side(measurements));
  if (options.others.empty()) fmt::print("{}\n", to_markdown(goals));
  return finish_report(options.directory, "work",
                       {{"conditions", conditions}, {"goals", to_json(goals)}}, measurements) &&
         contest.is_clean();
}

}  // namespace quorate::bench
