// The rules that are easy to get wrong. Tests can break each one, to prove that the simulator would
// notice (tests/sim/controls.cpp), or a unit test where random runs hardly ever get there.
#pragma once

#include <array>
#include <string_view>

namespace quorate {

enum class Rule {
  // Counting replicas commits only entries of the current term (Raft §5.4.2).
  commit_current_term_only,
  // A new leader appends an entry of its own term at once.
  noop_opens_term,
  // A follower acknowledges prev + n, not its whole log.
  acknowledge_what_was_compared,
  // A follower commits at most prev + n.
  cap_commit_at_compared,
  commit_never_moves_back,
  // Votes and acknowledgements are sent only after the write is durable.
  persist_before_reply,
  one_vote_per_term,
  // If two processes run the same participant, only the owner of its log speaks for it.
  speak_only_as_owner,
  // Votes go only to candidates whose log is up to date (Raft §5.4.1).
  vote_for_up_to_date_log,
  // A node also votes for a candidate that its own log does not name yet.
  vote_without_own_view,
  // Only members can move the cluster to another term.
  members_raise_terms,
  // A node that cannot win does not disturb a working leader.
  pre_vote,
  // A refused pre-vote carries the voter's own term.
  pre_vote_tells_true_term,
  // A leader that has been silent for an election timeout is no longer protected, not even by
  // learners.
  stickiness_ends,
  // Replies to requests from an older term are ignored.
  drop_stale_replies,
  // The votes and acknowledgements of a member that has lost its files do not count.
  count_only_known_instances,
  // A rejected AppendEntries tells the leader where the logs may agree.
  conflict_hint,
  // AppendEntries is bounded in bytes, per message and in flight.
  bounded_appends,
  // A follower applies only the part of AppendEntries above its commit index.
  never_truncate_committed,
  // A leader that does not hear from a majority steps down.
  check_quorum,
  // The membership changes only after an entry of the leader's own term is committed.
  change_needs_own_term,
  // The membership changes only after the previous change is committed.
  one_change_at_a_time,
  // A membership change affects at most one voter.
  change_one_voter,
  // Only a learner that has caught up becomes a voter.
  promote_when_caught_up,
  // A voter campaigns until the entry that removes it is committed.
  campaign_until_removed,
  // Truncating a membership entry restores the previous membership.
  change_rolls_back,
  // Leadership is transferred only to a member that has the leader's whole log.
  transfer_when_caught_up,
  // A witness, or a node under repair, that becomes leader hands over to a data node at once.
  witness_hands_over,
  witness_keeps_what_is_missing,
  // A leader whose database does not respond hands over too.
  stalled_leader_hands_over,
  // If that data node does not take over, the next one is asked.
  ask_the_next_to_lead,
  // A snapshot is installed only when complete and verified.
  verify_snapshots,
  // Installing a snapshot preserves the term and the vote.
  keep_promises_on_install,
  // A linearizable read needs confirmation by a majority after it began.
  confirm_leadership_for_reads,
  // A linearizable read needs a committed entry of the leader's own term.
  reads_wait_for_own_term,
  // What was read before the leader was confirmed counts only if no more had been committed.
  early_reads_are_current,
  // A new leader prepares transactions only on top of everything committed before.
  apply_before_preparing,
  // A leader may respond before it applies the entry. Reads wait for what clients know of.
  read_what_was_answered,
  // A held batch is committed only by its own log entry.
  match_held_batch,
  // dual_write proposes a batch only after every data node has prepared it.
  prepare_on_every_node,
  // A batch in parts has no effect until its last part is committed.
  last_part_decides,
  // Any other entry in place of the next part discards the earlier parts.
  discard_unfinished_series,
  // A batch is proposed only after the log has accepted the one that it builds on.
  propose_after_acceptance,
  // A batch that will not be committed does not stay in the draft.
  drop_draft_with_batch,
  // After the draft is dropped, nothing runs until the batches in flight are applied.
  drain_after_dropping,
  // A refusal waits for the earlier batches that it rests on.
  refuse_after_earlier_batches,
  // A transaction that is already in a batch in flight is not run again.
  look_among_undecided,
  // After a crash, all parts of an engine are brought to one position before the node starts.
  replay_missing_entries,
  // The log is kept back to the first part of an unfinished batch.
  keep_log_of_series,
  // A node whose copy differs from the majority's re-syncs, even if it is the leader.
  majority_of_copies_wins,
  // A transaction in doubt is reported as unknown.
  not_applied_only_if_certain,
  // A client is told `applied` only after the entry is committed.
  answer_after_commit,
  // A client is told of a refusal only after the writes that led to it are committed.
  refuse_once_decided,
  // If no such write was in flight, a majority must confirm the leader before a refusal is sent.
  confirm_leadership_for_refusals,
  // A `leader` read is never older than an election timeout.
  leader_reads_need_lease,
  // A transaction whose key is known is not run again.
  look_up_keys,
  // A transaction that is already in the batch being gathered is not added again.
  look_among_gathered,
  // A transaction with a key is reported as not_applied only if its key was looked up.
  doubt_what_has_a_key,
  // An attempt that arrives after a later one with the same key has failed is not run.
  turn_back_overtaken_attempts,
  // A transaction does not run before those that are ahead of it in its sequence.
  keep_sequences_in_order,
  // A transaction over several requests is committed only if it still sees what it has seen.
  compare_answers,
  // A transaction that has lost its turn goes on only after its statements have run again.
  replay_after_lost_turn,
  // Its first step sees every write that was acknowledged before it was sent.
  open_turns_on_current_data,
  // A step's error, and a rollback, are reported only once all that the step rests on is decided.
  end_steps_once_decided,
  // Transactions on the shelf are run again if the engine has dropped its draft.
  notice_lost_shelf,
  // Every node keeps the outcomes of transactions with keys, because any of them may become leader.
  keep_outcomes_everywhere,
  // One wrong clock cannot make kept outcomes expire.
  bound_clock_steps,
  // A restored file replaces the data only on nodes that have all of it.
  restore_only_whole_files,
  // Reopening a log rewrites its last frame, which may never have reached the disk.
  rewrite_last_frame,
  // A node that has lost durable log entries does not vote with what is left.
  notice_lost_end,
  // A follower takes the disk space for entries before it accepts them.
  allocate_before_accepting,
  // A leader starts over with a follower that no longer has what it has acknowledged.
  notice_forgotten_entries,
  // No node helps to elect a log that ends before an index which it knows to be committed.
  vote_for_what_is_committed,
  // A transaction that stalls or crashes its leader is refused, so that no other leader runs it.
  refuse_culprits,
  // A request is not sent to a third leader after two were lost without answering it.
  give_up_after_two_leaders,
  // Nodes tell the leader which members they cannot reach, so that the status shows it.
  report_missing_links,
  // A database that is opened again runs no write before it has applied what it had proposed.
  wait_for_own_proposals,
  // The outcomes of a database's transactions are remembered after it is closed.
  keep_outcomes_when_closed,
  // The catalog is stored, and the log cut, only once all databases are durable up to there.
  flush_databases_first,
  // A database that is older than the stored catalog says is fetched from another node.
  notice_older_database,
  // A database gets the entries that were committed while it was being repaired.
  catch_up_from_log,
  // A catalog that is older than the start of the log is fetched from another node.
  notice_older_catalog,
  // A read waits for the entries of its own database.
  read_after_own_entries,
  // On a new voter, it also waits for all entries before the promotion.
  read_after_promotion,
  // With a witness and further databases, data nodes keep as much of the log as the witness does.
  keep_log_like_witness,
  // There, a node that repairs `main` installs the snapshot only once its log has come as far.
  repair_within_log,
  // A checkpoint of the catalog stores the latest accounts and settings.
  store_cluster_state,
  // A node that lacks its catalog does not go by the spare copy of the accounts.
  accounts_need_catalog,
  // The leader keeps the spare copy of the accounts and settings in `main` up to date.
  copy_state_to_main,
  // A key is also looked up in the batches that are applied, but not in the engine yet.
  look_among_deferred,
  // A read waits until such batches are in the engine.
  read_what_is_deferred,
  // So does a transaction, unless the draft has them.
  draft_has_deferred,
  // So does a checkpoint.
  flush_what_is_deferred,
};

inline constexpr auto kRules = std::to_array<std::pair<Rule, std::string_view>>({
    {Rule::commit_current_term_only, "commit_current_term_only"},
    {Rule::noop_opens_term, "noop_opens_term"},
    {Rule::acknowledge_what_was_compared, "acknowledge_what_was_compared"},
    {Rule::cap_commit_at_compared, "cap_commit_at_compared"},
    {Rule::commit_never_moves_back, "commit_never_moves_back"},
    {Rule::persist_before_reply, "persist_before_reply"},
    {Rule::one_vote_per_term, "one_vote_per_term"},
    {Rule::speak_only_as_owner, "speak_only_as_owner"},
    {Rule::vote_for_up_to_date_log, "vote_for_up_to_date_log"},
    {Rule::vote_without_own_view, "vote_without_own_view"},
    {Rule::members_raise_terms, "members_raise_terms"},
    {Rule::pre_vote, "pre_vote"},
    {Rule::pre_vote_tells_true_term, "pre_vote_tells_true_term"},
    {Rule::stickiness_ends, "stickiness_ends"},
    {Rule::drop_stale_replies, "drop_stale_replies"},
    {Rule::count_only_known_instances, "count_only_known_instances"},
    {Rule::conflict_hint, "conflict_hint"},
    {Rule::bounded_appends, "bounded_appends"},
    {Rule::never_truncate_committed, "never_truncate_committed"},
    {Rule::check_quorum, "check_quorum"},
    {Rule::change_needs_own_term, "change_needs_own_term"},
    {Rule::one_change_at_a_time, "one_change_at_a_time"},
    {Rule::change_one_voter, "change_one_voter"},
    {Rule::promote_when_caught_up, "promote_when_caught_up"},
    {Rule::campaign_until_removed, "campaign_until_removed"},
    {Rule::change_rolls_back, "change_rolls_back"},
    {Rule::transfer_when_caught_up, "transfer_when_caught_up"},
    {Rule::witness_hands_over, "witness_hands_over"},
    {Rule::witness_keeps_what_is_missing, "witness_keeps_what_is_missing"},
    {Rule::stalled_leader_hands_over, "stalled_leader_hands_over"},
    {Rule::ask_the_next_to_lead, "ask_the_next_to_lead"},
    {Rule::verify_snapshots, "verify_snapshots"},
    {Rule::keep_promises_on_install, "keep_promises_on_install"},
    {Rule::confirm_leadership_for_reads, "confirm_leadership_for_reads"},
    {Rule::reads_wait_for_own_term, "reads_wait_for_own_term"},
    {Rule::early_reads_are_current, "early_reads_are_current"},
    {Rule::apply_before_preparing, "apply_before_preparing"},
    {Rule::read_what_was_answered, "read_what_was_answered"},
    {Rule::match_held_batch, "match_held_batch"},
    {Rule::prepare_on_every_node, "prepare_on_every_node"},
    {Rule::last_part_decides, "last_part_decides"},
    {Rule::discard_unfinished_series, "discard_unfinished_series"},
    {Rule::propose_after_acceptance, "propose_after_acceptance"},
    {Rule::drop_draft_with_batch, "drop_draft_with_batch"},
    {Rule::drain_after_dropping, "drain_after_dropping"},
    {Rule::refuse_after_earlier_batches, "refuse_after_earlier_batches"},
    {Rule::look_among_undecided, "look_among_undecided"},
    {Rule::replay_missing_entries, "replay_missing_entries"},
    {Rule::keep_log_of_series, "keep_log_of_series"},
    {Rule::majority_of_copies_wins, "majority_of_copies_wins"},
    {Rule::not_applied_only_if_certain, "not_applied_only_if_certain"},
    {Rule::answer_after_commit, "answer_after_commit"},
    {Rule::refuse_once_decided, "refuse_once_decided"},
    {Rule::confirm_leadership_for_refusals, "confirm_leadership_for_refusals"},
    {Rule::leader_reads_need_lease, "leader_reads_need_lease"},
    {Rule::look_up_keys, "look_up_keys"},
    {Rule::doubt_what_has_a_key, "doubt_what_has_a_key"},
    {Rule::turn_back_overtaken_attempts, "turn_back_overtaken_attempts"},
    {Rule::keep_sequences_in_order, "keep_sequences_in_order"},
    {Rule::look_among_gathered, "look_among_gathered"},
    {Rule::compare_answers, "compare_answers"},
    {Rule::replay_after_lost_turn, "replay_after_lost_turn"},
    {Rule::open_turns_on_current_data, "open_turns_on_current_data"},
    {Rule::end_steps_once_decided, "end_steps_once_decided"},
    {Rule::notice_lost_shelf, "notice_lost_shelf"},
    {Rule::keep_outcomes_everywhere, "keep_outcomes_everywhere"},
    {Rule::bound_clock_steps, "bound_clock_steps"},
    {Rule::restore_only_whole_files, "restore_only_whole_files"},
    {Rule::rewrite_last_frame, "rewrite_last_frame"},
    {Rule::notice_lost_end, "notice_lost_end"},
    {Rule::allocate_before_accepting, "allocate_before_accepting"},
    {Rule::notice_forgotten_entries, "notice_forgotten_entries"},
    {Rule::vote_for_what_is_committed, "vote_for_what_is_committed"},
    {Rule::refuse_culprits, "refuse_culprits"},
    {Rule::give_up_after_two_leaders, "give_up_after_two_leaders"},
    {Rule::report_missing_links, "report_missing_links"},
    {Rule::wait_for_own_proposals, "wait_for_own_proposals"},
    {Rule::keep_outcomes_when_closed, "keep_outcomes_when_closed"},
    {Rule::flush_databases_first, "flush_databases_first"},
    {Rule::notice_older_database, "notice_older_database"},
    {Rule::catch_up_from_log, "catch_up_from_log"},
    {Rule::notice_older_catalog, "notice_older_catalog"},
    {Rule::read_after_own_entries, "read_after_own_entries"},
    {Rule::read_after_promotion, "read_after_promotion"},
    {Rule::keep_log_like_witness, "keep_log_like_witness"},
    {Rule::repair_within_log, "repair_within_log"},
    {Rule::store_cluster_state, "store_cluster_state"},
    {Rule::accounts_need_catalog, "accounts_need_catalog"},
    {Rule::copy_state_to_main, "copy_state_to_main"},
    {Rule::look_among_deferred, "look_among_deferred"},
    {Rule::read_what_is_deferred, "read_what_is_deferred"},
    {Rule::draft_has_deferred, "draft_has_deferred"},
    {Rule::flush_what_is_deferred, "flush_what_is_deferred"},
});

}  // namespace quorate
