#include "tests/sim/controls.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <optional>
#include <string>
#include <utility>

#include "tests/sim/control_seeds.hpp"
#include "tests/sim/seed_workers.hpp"

namespace quorate::sim {
namespace {

// Breaking these rules only costs messages or time, or matters only in a coincidence that random
// runs hardly ever produce. Their controls drive the core directly, in
// tests/unit/core: raft_test.cpp, raft_membership_test.cpp, snapshot_install_test.cpp,
// early_answer_test.cpp, pipelining_test.cpp, lock_opening_test.cpp, step_overlap_test.cpp,
// log_epoch_test.cpp and lane_rules_test.cpp.
constexpr std::array kControlledByHand{
    Rule::conflict_hint,
    Rule::confirm_leadership_for_reads,
    Rule::drop_stale_replies,
    Rule::speak_only_as_owner,
    Rule::vote_without_own_view,
    Rule::pre_vote_tells_true_term,
    Rule::stickiness_ends,
    Rule::bounded_appends,
    Rule::count_only_known_instances,
    Rule::change_needs_own_term,
    Rule::one_change_at_a_time,
    Rule::change_one_voter,
    Rule::ask_the_next_to_lead,
    Rule::promote_when_caught_up,
    Rule::change_rolls_back,
    Rule::keep_promises_on_install,
    Rule::read_what_was_answered,
    Rule::propose_after_acceptance,
    Rule::drain_after_dropping,
    Rule::open_turns_on_current_data,
    Rule::notice_lost_shelf,
    Rule::wait_for_own_proposals,
    Rule::keep_outcomes_when_closed,
};

struct Noticed {
  std::uint64_t seed;
  std::string violation;
};

// Returns the first seed that notices the broken rule. Several seeds run at once, but none is
// started after one has noticed.
std::optional<Noticed> notice(Rule rule, std::uint64_t limit) {
  std::optional<Noticed> first;
  run_on_all_cores(0, limit, rule, [&](SeedOutcome outcome) {
    if (outcome.violation && (!first || outcome.seed < first->seed))
      first = {.seed = outcome.seed, .violation = std::move(*outcome.violation)};
    return !first;
  });
  return first;
}

std::optional<Noticed> notice_with_stored_seed(Rule rule) {
  for (const auto& [stored, seed] : kControlSeeds) {
    if (stored != rule) continue;
    if (auto violation = run_seed(seed, rule).violation)
      return Noticed{.seed = seed, .violation = std::move(*violation)};
  }
  return std::nullopt;
}

}  // namespace

int run_controls(std::uint64_t limit, const std::string& only) {
  int missed = 0;
  std::string to_store;
  std::printf("%-32s %6s  %s\n", "broken rule", "seed", "notices");
  for (const auto& [rule, name] : kRules) {
    const bool by_hand = std::ranges::find(kControlledByHand, rule) != kControlledByHand.end();
    if (only.empty() ? by_hand : only != name) continue;
    std::printf("%-32.*s ", static_cast<int>(name.size()), name.data());
    std::optional<Noticed> noticed = notice_with_stored_seed(rule);
    if (!noticed) {
      noticed = notice(rule, limit);
      if (noticed)
        to_store +=
            "    {Rule::" + std::string(name) + ", " + std::to_string(noticed->seed) + "},\n";
    }
    if (noticed) {
      const std::string& what = noticed->violation;
      std::printf("%6llu  %s\n", static_cast<unsigned long long>(noticed->seed),
                  what.substr(0, what.find('\n')).c_str());
    } else {
      ++missed;
      std::printf("NOT NOTICED by %llu seeds\n", static_cast<unsigned long long>(limit));
    }
    std::fflush(stdout);
  }
  if (!to_store.empty())
    std::printf("\nThese took a search. Store them in tests/sim/control_seeds.hpp:\n%s",
                to_store.c_str());
  return missed;
}

}  // namespace quorate::sim
