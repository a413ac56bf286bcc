#include "tests/bench/work/entrant.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <thread>
#include <utility>

#include "tests/bench/process_usage.hpp"
#include "tests/bench/run_target.hpp"

namespace quorate::bench {
namespace {

constexpr std::chrono::milliseconds kNudgeTime{10};

}  // namespace

Entrant::Entrant(const TargetKind& kind, const BenchOptions& options)
    : name_(kind.name),
      options_(options),
      directory_(options.directory),
      target_(kind.start(directory_.path())) {}

void Entrant::set_up(const DataSizes& sizes) {
  fmt::print(stderr, "preparing {}\n", name_);
  has_transfers_ = target_->set_up(sizes) && sizes.large_rows == 0;
  settle();
  if (!has_transfers_) return;
  cached_.emplace(directory_.path());
  nudge_ = target_->client({Application(Work::inserts, sizes, 0)});
}

void Entrant::run(const Discipline& discipline) {
  auto load = std::ranges::find_if(loads_, [&](const Load& each) {
    return each.measurement.name == discipline.name &&
           each.measurement.connections == discipline.connections;
  });
  if (load == loads_.end()) {
    load = loads_.insert(
        load, {discipline.make(*target_, discipline.connections),
               {.name = discipline.name, .target = name_, .connections = discipline.connections}});
  }
  if (!load->workload) return;
  LoadOptions burst{.port = target_->port(),
                    .connections = discipline.connections,
                    .warm_up = options_.warm_up,
                    .duration = options_.run_time,
                    .connects_first = true};
  RunResult warm_up;
  // Few heavy operations fit into a burst, so none may lie across its start or its end.
  if (discipline.weight != 1) {
    burst.waits_for_last = true;
    burst.duration = std::exchange(burst.warm_up, {});
    warm_up = run_load(burst, *load->workload);
    burst.duration = options_.run_time;
  }
  RunResult run = run_target(*target_, burst, *load->workload);
  run.errors += warm_up.errors;
  run.operations *= discipline.weight;
  for (const pid_t node : target_->nodes())
    run.node_resident_kib = std::max(run.node_resident_kib, usage_of({node}).resident_kib);
  fmt::print(stderr, "{}: {} at {}: {:.0f}/s\n", name_, discipline.name, discipline.connections,
             run.per_second());
  if (run.errors > 0)
    fmt::print(stderr, "  {} errors, the first: {}\n", run.errors, run.first_error);
  load->measurement.runs.push_back(std::move(run));
  settle();
  if (has_transfers_ && !options_.quick) finish_checkpoint();
}

// A checkpoint may go on only with the next write, and would then slow down another load.
void Entrant::finish_checkpoint() {
  run_load({.port = target_->port(), .connections = 1, .warm_up = {}, .duration = kNudgeTime},
           *nudge_);
  settle();
}

void Entrant::settle() const {
  constexpr std::chrono::milliseconds kLook{50};
  for (int looks = options_.quick ? 0 : 60; looks > 0; --looks) {
    const auto before = usage_of(target_->nodes()).processor;
    std::this_thread::sleep_for(kLook);
    if (usage_of(target_->nodes()).processor - before < kLook / 3) break;
  }
  // Otherwise the system would write its files during another target's burst.
  if (!options_.quick) ::syncfs(quorate::File(directory_.path(), O_RDONLY).descriptor());
}

bool Entrant::finish(std::vector<Measurement>& measurements) {
  for (Load& load : loads_) {
    if (load.workload) measurements.push_back(std::move(load.measurement));
  }
  const bool is_balanced = !has_transfers_ || target_->first_value(kIsBalancedSql) == "1";
  if (!is_balanced) fmt::print(stderr, "{} has applied a part of a transfer\n", name_);
  const bool has_stopped = target_->stop();
  if (!has_stopped) fmt::print(stderr, "{} did not stop cleanly\n", name_);
  return is_balanced && has_stopped;
}

}  // namespace quorate::bench
