// From a batch that is prepared on this node to its place in the log, or to its end.
#include <algorithm>
#include <cassert>
#include <utility>

#include "core/node/log_replay.hpp"
#include "core/node/write_pipeline.hpp"
#include "core/thread_executor.hpp"
#include "core/wire/result_codec.hpp"

namespace quorate {

namespace {

// How often a leader that is handing over tries to end a series of parts.
constexpr std::int64_t kRetryUs = 5'000;

}  // namespace

// Adds no more transactions to the batch, and starts to commit it.
void WritePipeline::close_batch() {
  in_flight_->clock_us = node_.options.writer.wall_clock_us();
  send_part();
}

// Sends the next part of the batch's changes to the log. Splitting them keeps log entries small,
// and little of them in memory.
void WritePipeline::send_part() {
  InFlight& batch = *in_flight_;
  if (const auto why = batch.parts == 0 ? std::nullopt : reason_to_give_up()) return abandon(*why);
  const auto changes = batch.is_sealed ? ChangesPart{.bytes = {}, .is_last = true}
                                       : node_.options.engine->changes(node_.options.part_bytes);
  if (!changes) return fail_changes(changes.error());
  batch.is_sealed = changes->is_last;
  std::vector<KnownTransaction> transactions = take_outcomes_for_part(changes->bytes.size());
  const bool is_last = changes->is_last && batch.told == batch.batch.size();
  batch.part = batch.parts++;
  BatchRecord record{.id = batch.id,
                     .mode = batch.mode,
                     .part = batch.part,
                     .is_last = is_last,
                     .clock_us = batch.clock_us,
                     .transactions = std::move(transactions),
                     .changes = changes->bytes};
  batch.payload = std::make_shared<const std::string>(encode(record));
  if (!space_.has_room_for(batch.mode, batch.payload->size(), batch.logged_bytes))
    return refuse_for_space();
  batch.logged_bytes += batch.payload->size();
  batch.is_last_part = is_last;
  if (batch.mode != ConsistencyMode::dual_write || !node_.keeps(Rule::prepare_on_every_node))
    return propose();
  prepare_on_others();
  if (record.part != 0 && !(node_.held && node_.held->continues_with(record)))
    return refuse_for_space();
  const auto held = node_.hold(std::move(record));
  if (held) return check_prepares();
  if (held.error().code == ErrorCode::disk_full) return refuse_for_space();
  node_.go_down(failure_to_apply(held.error(), node_.applied.index + 1));
}

// Returns outcomes that every node must know, as many as fit into a part that already has `bytes`
// bytes. A single one may exceed the size of a part, but only by as much as a client's result may
// take.
std::vector<KnownTransaction> WritePipeline::take_outcomes_for_part(std::size_t bytes) {
  InFlight& batch = *in_flight_;
  std::vector<KnownTransaction> transactions;
  for (; batch.told < batch.batch.size() && bytes < node_.options.part_bytes; ++batch.told) {
    const Transaction& transaction = batch.batch[batch.told];
    if (!transaction.forwarded && !transaction.key) continue;
    const TransactionResult& result = *batch.results[batch.told];
    bytes += size_of(result);
    transactions.push_back({.id = transaction.id,
                            .forwarded = transaction.forwarded,
                            .key = transaction.key,
                            .result = result});
  }
  return transactions;
}

// The changes cannot be read back, because of the disk or because of something that a table does
// not support.
void WritePipeline::fail_changes(const Error& error) {
  node_.held.reset();
  in_flight_->is_last_part = false;
  if (!is_database_failure(error.code) || error.code == ErrorCode::disk_full) return abandon(error);
  node_.go_down(error);
}

// There is no room for the batch, of which at least the last part has not been proposed. If it has
// several transactions, each is retried alone, because most of them may fit.
void WritePipeline::refuse_for_space() {
  if (in_flight_->submissions.size() == 1) return abandon(space_.no_room(in_flight_->mode));
  space_.take_one_at_a_time();
  const bool is_in_log = in_flight_->part != 0;
  give_back(true);
  if (is_in_log) return end_series();
  schedule();
}

// The other nodes get the usual timeout, plus twice the time that the statements took here.
void WritePipeline::prepare_on_others() {
  const std::int64_t now = node_.now_us();
  in_flight_->stage = InFlight::Stage::preparing;
  in_flight_->prepare_deadline_us =
      now + to_us(node_.options.timing.prepare_timeout) + 2 * (now - in_flight_->begun_us);
  for (const NodeId& member : node_.dual_write_nodes()) {
    in_flight_->prepares[member] = std::nullopt;
    send_prepare(member);
  }
}

void WritePipeline::send_prepare(const NodeId& member) {
  node_.send(member, PrepareRequest{.term = in_flight_->term,
                                    .base = node_.applied.index,
                                    .batch = in_flight_->id,
                                    .payload = in_flight_->payload});
}

void WritePipeline::handle(const NodeId& from, PrepareReply& answer) {
  if (!in_flight_ || in_flight_->stage != InFlight::Stage::preparing) return;
  if (answer.batch != in_flight_->id || answer.part != in_flight_->part) return;
  const auto expected = in_flight_->prepares.find(from);
  if (expected == in_flight_->prepares.end()) return;
  expected->second = std::move(answer);
  check_prepares();
}

void WritePipeline::on_report(const NodeId& from) {
  if (!in_flight_ || in_flight_->stage != InFlight::Stage::preparing) return;
  const auto asked = in_flight_->prepares.find(from);
  if (asked != in_flight_->prepares.end() && !asked->second) send_prepare(from);
}

void WritePipeline::check_prepares() {
  if (!in_flight_ || in_flight_->stage != InFlight::Stage::preparing) return;
  const bool late = node_.now_us() >= in_flight_->prepare_deadline_us;
  bool all_hold = true;
  for (const auto& [member, reply] : in_flight_->prepares) {
    if (!reply) {
      all_hold = false;
      if (!late && node_.reaches(member)) continue;
      return abandon(
          {.code = ErrorCode::node_unavailable,
           .message = "Node " + member +
                      (late ? " did not prepare the transaction in time" : " is down") +
                      ". In dual_write every data node must take it, so nothing was written.",
           .node = member});
    }
    if (reply->refusal) {
      const ErrorCode why = reply->refusal->code;
      const bool is_sick =
          why == ErrorCode::io_error || why == ErrorCode::quarantined || why == ErrorCode::corrupt;
      return abandon({.code = why == ErrorCode::disk_full ? why
                              : is_sick                   ? ErrorCode::node_unavailable
                                                          : ErrorCode::replica_mismatch,
                      .message = "Node " + member +
                                 " refused the transaction, so nothing was written anywhere: " +
                                 reply->refusal->message,
                      .node = member});
    }
  }
  if (all_hold) propose();
}

void WritePipeline::propose() {
  in_flight_->stage = InFlight::Stage::proposed;
  in_flight_->position = {};
  in_flight_->proposal = ++proposals_;
  // This thread has to wait for the commit, so it lends itself to the consensus driver.
  const ThreadLoan loan;
  node_.driver->propose(
      {.term = in_flight_->term,
       .kind = in_flight_->kind,
       .payload = in_flight_->payload,
       .is_awaited = in_flight_->mode == ConsistencyMode::dual_write},
      [this, proposal = proposals_](ProposalAnswer answer) {
        node_.post_brief([this, proposal, answer] { on_proposal(proposal, answer); });
      });
}

void WritePipeline::on_proposal(std::uint64_t proposal, const ProposalAnswer& answer) {
  if (!in_flight_ || in_flight_->proposal != proposal) return;
  if (answer.refusal == Refusal::none) {
    in_flight_->position = answer.position;
    if (!node_.keeps(Rule::answer_after_commit)) answer_all(*in_flight_);
    return;
  }
  // If the other node does not take over, this one goes on leading, and a new batch would mix with
  // the parts that are still on their way into the log.
  if (answer.refusal == Refusal::transferring && in_flight_->kind == EntryKind::noop &&
      node_.keeps(Rule::wait_for_end_of_series)) {
    return node_.options.writer.post_at(node_.now_us() + kRetryUs, [this, proposal] {
      if (in_flight_ && in_flight_->proposal == proposal) propose();
    });
  }
  if (answer.refusal == Refusal::change_too_big || answer.refusal == Refusal::not_caught_up) {
    fail_in_flight({.code = ErrorCode::malformed_request,
                    .message = answer.refusal == Refusal::not_caught_up
                                   ? "The node has not caught up with the others yet."
                                   : "The membership can change by one voter at a time only."});
  } else {
    give_back(true);
  }
  schedule();
}

bool WritePipeline::waits_for_followers(const Entry& entry) {
  if (!in_flight_ || in_flight_->kind != EntryKind::batch || !in_flight_->is_last_part)
    return false;
  if (in_flight_->mode != ConsistencyMode::dual_write) return false;
  if (in_flight_->position != entry.position() || !node_.leads ||
      node_.leadership.term != in_flight_->term)
    return false;
  const std::int64_t now = node_.now_us();
  if (in_flight_->commit_deadline_us == 0)
    in_flight_->commit_deadline_us = now + to_us(node_.options.timing.commit_wait);
  if (now >= in_flight_->commit_deadline_us) return false;
  return std::ranges::any_of(node_.dual_write_nodes(), [&](const NodeId& member) {
    if (!node_.reaches(member)) return false;
    const auto report = node_.reports.find(member);
    return report == node_.reports.end() || report->second.applied.index < entry.index;
  });
}

bool WritePipeline::is_own(Position position) const {
  return in_flight_ && in_flight_->position == position;
}

void WritePipeline::settle(const Entry& entry) {
  if (!in_flight_ || in_flight_->position.index != entry.index) return;
  if (in_flight_->position.term != entry.term) return give_back(true);
  if (in_flight_->is_last_part) return answer_in_flight();
  if (!node_.keeps(Rule::last_part_decides)) answer_all(*in_flight_);
  send_part();
}

void WritePipeline::complete_unapplied() {
  if (in_flight_ && in_flight_->is_last_part) answer_in_flight();
}

// Rolls the batch back on all nodes before it is committed, and fails its transactions with
// `error`.
void WritePipeline::abandon(const Error& error) {
  assert(may_be_given_back());
  const bool is_in_log = in_flight_->part != 0 || in_flight_->stage == InFlight::Stage::proposed;
  node_.held.reset();
  for (const auto& [member, reply] : in_flight_->prepares)
    node_.send(member, ReleaseBatch{.batch = in_flight_->id});
  fail_in_flight(error);
  if (is_in_log && node_.keeps(Rule::end_series)) return end_series();
  schedule();
}

// Parts of an abandoned batch are in the log, or on their way there. The next entry tells all nodes
// to discard them. No other batch starts before that.
void WritePipeline::end_series() {
  in_flight_ = InFlight{.kind = EntryKind::noop,
                        .term = node_.leadership.term,
                        .payload = std::make_shared<const std::string>()};
  propose();
}

void WritePipeline::fail_in_flight(const Error& error) {
  node_.options.engine->drop_draft();
  InFlight failed = std::move(*in_flight_);
  in_flight_.reset();
  for (std::size_t i = 0; i < failed.submissions.size(); ++i) {
    if (failed.kind == EntryKind::batch)
      failed.submissions[i].transaction = std::move(failed.batch[i]);
    if (failed.submissions[i].done) refuse(failed.submissions[i], error);
  }
  // Transactions that were refused on top of these fail with them: otherwise they might have
  // succeeded.
  for (PendingAnswer& pending : failed.refused) {
    if (pending.submission.done) refuse(pending.submission, error);
  }
}

void WritePipeline::fail_deciding(const std::string& why) {
  if (!in_flight_) return;
  const bool is_open = !may_be_given_back();
  fail_in_flight(
      {.code = ErrorCode::leadership_lost,
       .message = "Node " + node_.id() + " " + why + " while the transaction was being decided.",
       .outcome = is_open ? Outcome::unknown : Outcome::not_applied});
}

// Returns what was definitely not applied, to be retried on the current leader: everything that is
// queued and, if `in_flight_too`, the batch in flight. The caller must be certain about the latter.
// What the new leader may still commit stays in flight until the log shows the outcome.
void WritePipeline::give_back(bool in_flight_too) {
  order_.clear();
  node_.options.engine->drop_draft();
  std::vector<Submission> back = queue_.take_all();
  take_back_answers(back);
  if (in_flight_ && (in_flight_too || !node_.keeps(Rule::not_applied_only_if_certain))) {
    InFlight lost = std::move(*in_flight_);
    in_flight_.reset();
    // By now, the held batch may belong to the next leader.
    if (node_.held && node_.held->id == lost.id) node_.held.reset();
    for (const auto& [member, reply] : lost.prepares)
      node_.send(member, ReleaseBatch{.batch = lost.id});
    for (std::size_t i = 0; i < lost.submissions.size(); ++i) {
      if (!lost.submissions[i].done) continue;
      if (lost.kind == EntryKind::batch) {
        lost.submissions[i].transaction = std::move(lost.batch[i]);
      }
      back.push_back(std::move(lost.submissions[i]));
    }
  }
  if (!back.empty()) node_.options.observer.on_returned(std::move(back));
}

std::vector<Submission> WritePipeline::take_untouched() {
  std::vector<Submission> untouched = queue_.take_all();
  take_back_answers(untouched);
  return untouched;
}

}  // namespace quorate
