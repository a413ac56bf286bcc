// For each negative control, a seed that notices the broken rule. A change to the core or the
// simulator may make one useless. `quorate-sim --controls` then searches for another, and prints
// the line to put here.
#pragma once

#include <array>
#include <cstdint>
#include <utility>

#include "core/consensus/rules.hpp"

namespace quorate::sim {

inline constexpr auto kControlSeeds = std::to_array<std::pair<Rule, std::uint64_t>>({
    {Rule::commit_current_term_only, 42},
    {Rule::noop_opens_term, 0},
    {Rule::acknowledge_what_was_compared, 2},
    {Rule::cap_commit_at_compared, 1},
    {Rule::commit_never_moves_back, 2},
    {Rule::persist_before_reply, 495},
    {Rule::one_vote_per_term, 32},
    {Rule::vote_for_up_to_date_log, 0},
    {Rule::members_raise_terms, 0},
    {Rule::pre_vote, 0},
    {Rule::drop_stale_replies, 290},
    {Rule::never_truncate_committed, 2},
    {Rule::check_quorum, 0},
    {Rule::campaign_until_removed, 233},
    {Rule::transfer_when_caught_up, 5},
    {Rule::witness_hands_over, 1},
    {Rule::witness_keeps_what_is_missing, 32},
    {Rule::stalled_leader_hands_over, 1},
    {Rule::verify_snapshots, 0},
    {Rule::notice_forgotten_entries, 60},
    {Rule::vote_for_what_is_committed, 3},
    {Rule::refuse_culprits, 10},
    {Rule::give_up_after_two_leaders, 41},
});

}  // namespace quorate::sim
