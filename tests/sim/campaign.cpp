#include "tests/sim/campaign.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <vector>

#include "tests/sim/seed_workers.hpp"

namespace quorate::sim {
namespace {

constexpr std::chrono::seconds kProgressInterval(30);

struct Failure {
  std::uint64_t seed;
  std::string what;
};

// Converts to the type that printf expects for %llu.
unsigned long long number(std::uint64_t value) {
  return value;
}

class Campaign {
 public:
  Campaign(std::uint64_t first, std::uint64_t count, std::optional<Rule> broken)
      : first_(first), count_(count), broken_(broken) {}

  int run() {
    run_on_all_cores(first_, count_, broken_, [this](SeedOutcome outcome) {
      take(std::move(outcome));
      report_progress();
      return true;
    });
    print_totals();
    std::ranges::sort(failures_, {}, &Failure::seed);
    for (const Failure& failure : failures_) {
      std::printf("FAILED seed %llu: %s\n  replay: ./dev sim --seed %llu\n", number(failure.seed),
                  failure.what.c_str(), number(failure.seed));
    }
    return failures_.empty() && done_ == count_ ? 0 : 1;
  }

 private:
  void take(SeedOutcome outcome) {
    ++done_;
    if (outcome.violation) {
      std::fprintf(stderr, "seed %llu failed\n", number(outcome.seed));
      failures_.push_back({outcome.seed, std::move(*outcome.violation)});
    } else {
      add(outcome.summary);
    }
  }

  void add(const Summary& one) {
    total_.events += one.events;
    total_.applied += one.applied;
    total_.not_applied += one.not_applied;
    total_.unknown += one.unknown;
    total_.reads += one.reads;
    total_.extensions += one.extensions;
    total_.drafts.run_on_top += one.drafts.run_on_top;
    total_.drafts.sealed_on_top += one.drafts.sealed_on_top;
    total_.drafts.dropped += one.drafts.dropped;
    total_.drafts.continued += one.drafts.continued;
    total_.drafts.steps_on_top += one.drafts.steps_on_top;
    total_.drafts.shared_releases += one.drafts.shared_releases;
    total_.replays += one.replays;
    total_.leaders += one.leaders;
    total_.crashes += one.crashes;
    total_.quarantines += one.quarantines;
    total_.snapshots += one.snapshots;
    total_.changes += one.changes;
    total_.wipes += one.wipes;
    total_.restores += one.restores;
    total_.put_back += one.put_back;
    total_.victims += one.victims;
    for (const auto count :
         {&DatabaseCounts::created, &DatabaseCounts::forked, &DatabaseCounts::dropped,
          &DatabaseCounts::writes, &DatabaseCounts::full, &DatabaseCounts::opened,
          &DatabaseCounts::snapshots, &DatabaseCounts::damaged, &DatabaseCounts::quarantines,
          &DatabaseCounts::damaged_catalogs})
      total_.databases.*count += one.databases.*count;
  }

  void report_progress() {
    const auto now = std::chrono::steady_clock::now();
    if (now < reported_ + kProgressInterval) return;
    reported_ = now;
    const std::chrono::duration<double> elapsed = now - began_;
    std::fprintf(stderr, "%llu of %llu seeds, %.1f a second, %zu failed\n", number(done_),
                 number(count_), static_cast<double>(done_) / elapsed.count(), failures_.size());
  }

  void print_totals() const {
    std::printf("%llu seeds, %llu events\n", number(done_), number(total_.events));
    std::printf("  clients:  %llu writes applied, %llu not applied, %llu unknown; %llu reads\n",
                number(total_.applied), number(total_.not_applied), number(total_.unknown),
                number(total_.reads));
    std::printf(
        "  batches:  %llu times extended, %llu run and %llu sealed on top of undecided ones\n",
        number(total_.extensions), number(total_.drafts.run_on_top),
        number(total_.drafts.sealed_on_top));
    std::printf(
        "  turns:    %llu steps in open transactions, %llu on top of undecided ones, %llu shared "
        "entries\n",
        number(total_.drafts.continued), number(total_.drafts.steps_on_top),
        number(total_.drafts.shared_releases));
    std::printf("  engines:  %llu drafts dropped, %llu bases, %llu replays of missing entries\n",
                number(total_.drafts.dropped), number(total_.restores), number(total_.replays));
    std::printf("  nodes:    %llu leaders, %llu crashes, %llu quarantines\n",
                number(total_.leaders), number(total_.crashes), number(total_.quarantines));
    std::printf("  faults:   %llu disks put back, %llu leaders stalled or killed in a request\n",
                number(total_.put_back), number(total_.victims));
    std::printf(
        "  members:  %llu snapshots installed, %llu transfers and removals, %llu nodes wiped\n",
        number(total_.snapshots), number(total_.changes), number(total_.wipes));
    const DatabaseCounts& others = total_.databases;
    std::printf(
        "  tenants:  %llu created, %llu forked, %llu deleted; %llu writes, %llu over a limit\n",
        number(others.created), number(others.forked), number(others.dropped),
        number(others.writes), number(others.full));
    std::printf(
        "  lanes:    %llu opened, %llu snapshots and bases, %llu damaged, %llu quarantines, %llu "
        "catalogs lost\n",
        number(others.opened), number(others.snapshots), number(others.damaged),
        number(others.quarantines), number(others.damaged_catalogs));
  }

  const std::uint64_t first_;
  const std::uint64_t count_;
  const std::optional<Rule> broken_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point reported_ = began_;
  std::uint64_t done_ = 0;
  Summary total_;
  std::vector<Failure> failures_;
};

}  // namespace

int run_seeds(std::uint64_t first, std::uint64_t count, std::optional<Rule> broken) {
  return Campaign(first, count, broken).run();
}

}  // namespace quorate::sim
