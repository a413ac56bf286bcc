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
    {Rule::commit_current_term_only, 20},
    {Rule::noop_opens_term, 0},
    {Rule::acknowledge_what_was_compared, 5},
    {Rule::cap_commit_at_compared, 1},
    {Rule::commit_never_moves_back, 2},
    {Rule::persist_before_reply, 0},
    {Rule::one_vote_per_term, 1},
    {Rule::vote_for_up_to_date_log, 3},
    {Rule::members_raise_terms, 0},
    {Rule::pre_vote, 0},
    {Rule::never_truncate_committed, 2},
    {Rule::check_quorum, 0},
    {Rule::campaign_until_removed, 80},
    {Rule::transfer_when_caught_up, 46},
    {Rule::witness_hands_over, 10},
    {Rule::witness_keeps_what_is_missing, 110},
    {Rule::stalled_leader_hands_over, 10},
    {Rule::verify_snapshots, 1},
    {Rule::reads_wait_for_own_term, 8},
    {Rule::early_reads_are_current, 52},
    {Rule::apply_before_preparing, 6},
    {Rule::match_held_batch, 14},
    {Rule::prepare_on_every_node, 4},
    {Rule::last_part_decides, 2},
    {Rule::discard_unfinished_series, 8},
    {Rule::drop_draft_with_batch, 1},
    {Rule::refuse_after_earlier_batches, 98},
    {Rule::look_among_undecided, 30},
    {Rule::replay_missing_entries, 0},
    {Rule::keep_log_of_series, 8},
    {Rule::majority_of_copies_wins, 1},
    {Rule::not_applied_only_if_certain, 21},
    {Rule::answer_after_commit, 0},
    {Rule::refuse_once_decided, 0},
    {Rule::confirm_leadership_for_refusals, 2},
    {Rule::leader_reads_need_lease, 14},
    {Rule::look_up_keys, 0},
    {Rule::doubt_what_has_a_key, 1},
    {Rule::turn_back_overtaken_attempts, 1},
    {Rule::keep_sequences_in_order, 1},
    {Rule::look_among_gathered, 223},
    {Rule::compare_answers, 0},
    {Rule::replay_after_lost_turn, 8},
    {Rule::end_steps_once_decided, 10},
    {Rule::keep_outcomes_everywhere, 0},
    {Rule::bound_clock_steps, 7},
    {Rule::restore_only_whole_files, 42},
    {Rule::switch_waits_for_all, 19},
    {Rule::rewrite_last_frame, 3},
    {Rule::notice_lost_end, 17},
    {Rule::allocate_before_accepting, 0},
    {Rule::notice_forgotten_entries, 36},
    {Rule::vote_for_what_is_committed, 22},
    {Rule::refuse_culprits, 11},
    {Rule::give_up_after_two_leaders, 60},
    {Rule::report_missing_links, 34},
    {Rule::databases_need_all_members, 1},
    {Rule::flush_databases_first, 0},
    {Rule::notice_older_database, 4},
    {Rule::catch_up_from_log, 1},
    {Rule::notice_older_catalog, 4},
    {Rule::read_after_own_entries, 18},
    {Rule::read_after_promotion, 0},
    {Rule::keep_log_like_witness, 29},
    {Rule::repair_within_log, 0},
    {Rule::store_cluster_state, 0},
    {Rule::accounts_need_catalog, 26},
    {Rule::copy_state_to_main, 0},
    {Rule::look_among_deferred, 16},
    {Rule::read_what_is_deferred, 11},
    {Rule::draft_has_deferred, 17},
    {Rule::flush_what_is_deferred, 16},
});

}  // namespace quorate::sim
