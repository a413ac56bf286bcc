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
    {Rule::commit_current_term_only, 191},
    {Rule::noop_opens_term, 0},
    {Rule::acknowledge_what_was_compared, 2},
    {Rule::cap_commit_at_compared, 2},
    {Rule::commit_never_moves_back, 2},
    {Rule::persist_before_reply, 0},
    {Rule::one_vote_per_term, 3},
    {Rule::vote_for_up_to_date_log, 3},
    {Rule::members_raise_terms, 0},
    {Rule::pre_vote, 0},
    {Rule::never_truncate_committed, 2},
    {Rule::check_quorum, 0},
    {Rule::campaign_until_removed, 80},
    {Rule::transfer_when_caught_up, 16},
    {Rule::witness_hands_over, 3},
    {Rule::witness_keeps_what_is_missing, 73},
    {Rule::stalled_leader_hands_over, 3},
    {Rule::verify_snapshots, 8},
    {Rule::reads_wait_for_own_term, 8},
    {Rule::early_reads_are_current, 11},
    {Rule::apply_before_preparing, 6},
    {Rule::match_held_batch, 3},
    {Rule::prepare_on_every_node, 4},
    {Rule::last_part_decides, 2},
    {Rule::discard_unfinished_series, 8},
    {Rule::drop_draft_with_batch, 1},
    {Rule::refuse_after_earlier_batches, 98},
    {Rule::look_among_undecided, 7},
    {Rule::replay_missing_entries, 0},
    {Rule::keep_log_of_series, 23},
    {Rule::majority_of_copies_wins, 1},
    {Rule::not_applied_only_if_certain, 12},
    {Rule::answer_after_commit, 0},
    {Rule::refuse_once_decided, 2},
    {Rule::confirm_leadership_for_refusals, 2},
    {Rule::leader_reads_need_lease, 14},
    {Rule::look_up_keys, 0},
    {Rule::doubt_what_has_a_key, 2},
    {Rule::turn_back_overtaken_attempts, 0},
    {Rule::keep_sequences_in_order, 1},
    {Rule::look_among_gathered, 127},
    {Rule::compare_answers, 0},
    {Rule::replay_after_lost_turn, 8},
    {Rule::end_steps_once_decided, 5},
    {Rule::keep_outcomes_everywhere, 0},
    {Rule::bound_clock_steps, 10},
    {Rule::restore_only_whole_files, 62},
    {Rule::rewrite_last_frame, 25},
    {Rule::notice_lost_end, 17},
    {Rule::allocate_before_accepting, 0},
    {Rule::notice_forgotten_entries, 55},
    {Rule::vote_for_what_is_committed, 8},
    {Rule::refuse_culprits, 23},
    {Rule::give_up_after_two_leaders, 25},
    {Rule::report_missing_links, 440},
    {Rule::flush_databases_first, 0},
    {Rule::notice_older_database, 4},
    {Rule::catch_up_from_log, 1},
    {Rule::notice_older_catalog, 4},
    {Rule::read_after_own_entries, 1},
    {Rule::read_after_promotion, 1},
    {Rule::keep_log_like_witness, 29},
    {Rule::repair_within_log, 0},
    {Rule::store_cluster_state, 0},
    {Rule::accounts_need_catalog, 62},
    {Rule::copy_state_to_main, 0},
    {Rule::look_among_deferred, 2},
    {Rule::read_what_is_deferred, 10},
    {Rule::draft_has_deferred, 16},
    {Rule::flush_what_is_deferred, 16},
});

}  // namespace quorate::sim
