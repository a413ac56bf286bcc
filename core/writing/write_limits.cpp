#include "core/writing/write_limits.hpp"

#include <algorithm>
#include <utility>

#include "core/data/write_lock_steps.hpp"
#include "core/writing/maintenance.hpp"

namespace quorate {
namespace {

// The next turn is longer than the last run by this factor.
constexpr std::int64_t kLongerTurn = 4;
// How long a transaction that cannot write anything may keep others from writing.
constexpr std::int64_t kReadOnlyUs = 50'000;
// How long a step may delay the responses to the batches under it.
constexpr std::int64_t kOverlapUs = 20'000;
// After so long, deferred batches are written even if no read waits for them yet.
constexpr std::int64_t kLongTransactionUs = 5'000;

// The batches in flight have not taken their room yet.
std::uint64_t room_on_top(std::uint64_t bytes, std::size_t in_flight) {
  return bytes == kAnyGrowth ? bytes : bytes >> (2 * in_flight);
}

Error other_version(const NodeId& other, const std::string& version, const NodeRuntime& own) {
  return {
      .code = ErrorCode::node_unavailable,
      .message = "Node " + other + " runs version " + version + " of " + own.engine_name() +
                 ", and node " + own.id() + " version " + own.engine_version() +
                 ". Tables, indexes, views and triggers can be changed again once all nodes run "
                 "the same.",
      .node = other};
}

}  // namespace

Error too_long(std::int64_t took_us) {
  return {.code = ErrorCode::statement_timeout,
          .message = "The transaction took " + std::to_string(took_us / 1'000) +
                     " ms while others waited to write. Split it into smaller ones, or raise "
                     "--busy-write-time-ms."};
}

PrepareLimits WriteLimits::of(std::vector<Submission>& submissions, const Batch& batch,
                              ConsistencyMode mode) {
  const bool is_patient = batch.size() == 1 && may_keep_others_waiting(batch.front());
  for (Submission& submission : submissions) submission.is_patient = is_patient;
  const auto stop = [this, &submissions, &batch, begun_us = node_.now_us()](
                        std::size_t place, std::chrono::microseconds ran) {
    stall_watch_.beat();
    deferred_.write_during_transaction(to_us(ran) > kLongTransactionUs);
    Submission& submission = submissions[place];
    if (auto refusal = culprits_.enter(submission)) return refusal;
    // Another transaction in its batch could make it run again.
    submission.runs_alone |= submission.is_patient && to_us(ran) > WriteAllowance::kFullUs;
    const bool others_wait = submissions.size() > 1 || batches_.open ||
                             !batches_.in_flight.empty() || scheduler_.has_queued() ||
                             router_.has_arrivals();
    if (const std::int64_t now = node_.now_us();
        submission.deadline_us <= now && !node_.is_stopped()) {
      // `ran` is processor time, of which a busy machine gives little. One that has used hardly
      // any was held up by something else, such as a stalled disk, and is worth a retry.
      const bool was_working = batch.size() == 1 && to_us(ran) > WriteAllowance::kFullUs;
      const std::int64_t took_us = std::max(to_us(ran), was_working ? now - begun_us : 0);
      return std::optional(missed_deadline(submission, took_us));
    }
    return reason_to_stop(submission, batch[place], others_wait && !submission.is_patient, ran);
  };
  const SpaceForWrites::Room room = space_.room_for_batch(mode);
  // An opening's room must last for all its steps. It overlaps only while there is plenty.
  const std::size_t below = is_step(batch.front()) ? 0 : batches_.in_flight.size();
  return {.statement_time = is_patient ? std::chrono::microseconds::max()
                                       : std::chrono::microseconds(*node_.limits().statement_time),
          .max_rows = node_.limits().result_rows,
          .max_bytes = node_.limits().result_bytes,
          .max_kept_bytes = node_.limits().kept_result_bytes,
          .growth_bytes = room_on_top(room.growth_bytes, below),
          .write_bytes = room_on_top(room.write_bytes, below),
          .definitions = why_not_define(),
          // Only one transaction runs at a time.
          .memory_bytes = result_memory().limit() / 2,
          .stop = stop,
          .all_kept_bytes = room.kept_bytes};
}

// Most schema changes are quick, and share a batch. One that is not goes back to the queue like any
// slow transaction, and then runs alone, so that it delays no response that is due.
bool WriteLimits::may_keep_others_waiting(const Transaction& transaction) const {
  if (is_maintenance(transaction) || holds_writer(transaction)) return true;
  return !batches_.open && batches_.in_flight.empty() &&
         (scheduler_.lock().has_changed_schema() || changes_schema(transaction));
}

// Returns why the schema must not be changed now, if there is a reason: a node with another version
// of the engine may fail to apply the change.
std::optional<Error> WriteLimits::why_not_define() const {
  for (const auto& [node, report] : cluster_.reports) {
    const std::string& version = report.engine_version;
    if (version.empty() || version == node_.engine_version() || !node_.reaches(node)) continue;
    return other_version(node, version, node_);
  }
  return std::nullopt;
}

Error WriteLimits::missed_deadline(const Submission& submission, std::int64_t took_us) const {
  // With the usual settings, both limits end at the same time, and a retry would take as long.
  if (2 * took_us > to_us(node_.limits().statement_time)) {
    return {.code = ErrorCode::statement_timeout,
            .message = "The transaction ran for " + std::to_string(took_us / 1'000) +
                       " ms and did not finish. " +
                       (submission.is_patient ? "Raise timeout_ms, or --default-timeout-ms."
                                              : "Split it into smaller ones.")};
  }
  return {.code = ErrorCode::deadline_exceeded,
          .message = "The transaction did not finish within timeout_ms."};
}

// A transaction that runs for long while others wait is rolled back and moved behind them. It gets
// more time with each turn, and those that have used the least go first. So transactions that never
// end delay neither short ones nor those that take a little longer.
std::optional<Error> WriteLimits::reason_to_stop(Submission& submission,
                                                 const Transaction& transaction, bool others_wait,
                                                 std::chrono::microseconds ran) {
  const std::int64_t now = node_.now_us();
  if (node_.is_stopped())
    return Error{.code = ErrorCode::shutting_down,
                 .message = "Node " + node_.id() + " is stopping."};
  if (submission.context.is_abandoned && *submission.context.is_abandoned)
    return Error{.code = ErrorCode::deadline_exceeded, .message = "The client has left."};
  if (others_wait && submission.reads_only && to_us(ran) > kReadOnlyUs) {
    return Error{.code = ErrorCode::statement_timeout,
                 .message =
                     "The transaction kept others from writing for too long. Send queries "
                     "to POST /v1/query, where they do not delay writes."};
  }
  // Its transactions are sent again one by one, so that only a slow one fails.
  if (transaction.is_series && to_us(ran) > WriteAllowance::kFullUs) return too_long(to_us(ran));
  if (is_step(transaction) && batches_.empty()) {
    // Putting it back would undo all steps before it.
    const CoreLimits& limits = node_.limits();
    if (!others_wait || ran <= *limits.busy_write_time + *limits.turn_time) return std::nullopt;
    return too_long(to_us(ran));
  }
  if (is_step(transaction)) {
    if (to_us(ran) <= kOverlapUs) return std::nullopt;
    submission.is_put_back = true;
  }
  // No database commits until the absent node is out of dual_write, and neither could this one. If
  // no time is left for a second run, its only chance is that the node returns.
  if (submission.is_patient && !submission.is_put_back && to_us(ran) > WriteAllowance::kFullUs &&
      to_us(ran) < submission.deadline_us - now && scheduler_.has_queued_degrade()) {
    submission.next_run_limit_us = 0;
    submission.is_put_back = true;
    scheduler_.postpone(submission);
  }
  if (!submission.is_put_back && !scheduler_.is_early(submission)) {
    const std::int64_t most = to_us(node_.limits().busy_write_time);
    const std::int64_t turn = submission.next_run_limit_us != 0
                                  ? submission.next_run_limit_us
                                  : std::min(most, allowance_.at(now));
    if (!others_wait || to_us(ran) <= turn) return std::nullopt;
    if (turn == most && !changes_schema(transaction)) return too_long(to_us(ran));
    if (submission.next_run_limit_us == 0) allowance_.cut(now);
    submission.next_run_limit_us = std::min(most, kLongerTurn * to_us(ran));
    submission.is_put_back = true;
    scheduler_.postpone(submission);
  }
  // No client sees this error.
  return Error{.code = ErrorCode::overloaded, .message = "Others go first."};
}

}  // namespace quorate
