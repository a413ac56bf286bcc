#include "core/coordinator/leader_writes.hpp"

#include <utility>

#include "core/coordinator/leader_errors.hpp"
#include "core/data/series.hpp"

namespace quorate {
namespace {

// Corrects the result of a transaction of which another copy may have been applied: an ordinary
// refusal does not prove that it was not.
Result<WriteReceipt> doubted(Result<WriteReceipt> result) {
  const bool is_open = !result && result.error().outcome == Outcome::not_applied;
  if (!is_open || is_conclusive(result.error().code)) return result;
  result.error().outcome = Outcome::unknown;
  result.error().message += kEarlierAttempt;
  return result;
}

// A copy of the submission may have been applied. From now on, a refusal alone does not prove that
// it was not.
void doubt(Submission& submission) {
  if (std::exchange(submission.in_doubt, true)) return;
  submission.done = [done = std::move(submission.done)](Result<WriteReceipt> result) mutable {
    done(doubted(std::move(result)));
  };
}

}  // namespace

void LeaderWrites::submit(Submission&& submission) {
  const std::size_t bytes = submission.bytes;
  const DatabaseId database = submission.database;
  const std::size_t all_bytes = outstanding_bytes_.add(database, bytes);
  const CoreLimits& limits = routing_.limits;
  const bool has_room = (outstanding_.add(database, 1) <= limits.queue_transactions ||
                         outstanding_.may_exceed(database, limits.queue_transactions)) &&
                        (all_bytes == bytes || all_bytes <= limits.queue_bytes ||
                         outstanding_bytes_.may_exceed(database, limits.queue_bytes));
  // A transaction with a key may have been sent before.
  const bool has_key =
      submission.transaction.key.has_value() && routing_.broken != Rule::doubt_what_has_a_key;
  const bool is_accepted = has_room && !routing_.wait->is_draining();
  const std::uint64_t sequence = is_accepted ? submission.place.sequence : 0;
  submission.done = [self = shared_from_this(), database, bytes, has_key, sequence,
                     count = transactions_in(submission.transaction),
                     done = std::move(submission.done)](Result<WriteReceipt> r) mutable {
    if (r || count == 1 || holds_for_each(r.error()))
      (r ? self->decided_ : self->refused_[static_cast<std::size_t>(r.error().code)]) += count;
    if (sequence != 0 && self->sequences_.finish(sequence)) self->start_over(sequence);
    if (has_key && !r && !is_conclusive(r.error().code)) allow_for_earlier_attempt(r.error());
    done(std::move(r));
    self->finish_one(database, bytes);
  };
  if (!is_accepted) {
    return submission.done(
        routing_.wait->is_draining()
            ? fail(server_stopping())
            : fail(ErrorCode::overloaded, "Too many writes are waiting. Retry shortly."));
  }
  if (sequence == 0 || sequences_.add(submission)) route(std::move(submission));
}

// Retries a little later, not from within a node's callback, because the next leader may be a node
// of this process.
void LeaderWrites::retry(Submission submission) {
  if (const std::uint64_t sequence = submission.place.sequence; sequence != 0) {
    if (sequences_.take_back(std::move(submission))) start_over(sequence);
    return;
  }
  routing_.wait->later([self = shared_from_this(), submission = std::move(submission)]() mutable {
    self->route(std::move(submission));
  });
}

void LeaderWrites::start_over(std::uint64_t sequence) {
  routing_.wait->later([self = shared_from_this(), sequence] {
    self->sequences_.start_over(sequence);
    while (auto submission = self->sequences_.next(sequence)) {
      if (self->routing_.executor.now_us() < submission->deadline_us) {
        self->route(std::move(*submission));
      } else {
        submission->done(
            fail(ErrorCode::deadline_exceeded,
                 "The deadline passed while it waited for the transactions before it."));
      }
    }
  });
}

void LeaderWrites::finish_one(DatabaseId database, std::size_t bytes) {
  outstanding_bytes_.remove(database, bytes);
  if (outstanding_.remove(database, 1) != 0 || !routing_.wait->is_draining()) return;
  const MutexLock lock(drained_mutex_);
  drained_.notify_all();
}

// Passes the submission to the leader as soon as there is one.
void LeaderWrites::route(Submission&& submission) {
  const auto hand_over = [&](DbNode& leader) { leader.submit(std::move(submission)); };
  if (routing_.nodes->with_leader(hand_over) || forward(submission)) return;
  const std::int64_t deadline_us = submission.deadline_us;
  if (!routing_.wait->may_wait_until(deadline_us)) {
    return submission.done(fail(routing_.wait->leaderless(submission.in_doubt)));
  }
  routing_.wait->wait_for_leader(
      deadline_us, [self = shared_from_this(), submission = std::move(submission)]() mutable {
        self->route(std::move(submission));
      });
}

// From now on, every node remembers the outcome, because this process may send the transaction
// again (RecentOutcomes).
bool LeaderWrites::forward(Submission& submission) {
  auto leader = routing_.nodes->remote_leader();
  if (!leader || routing_.executor.now_us() >= submission.deadline_us) return false;
  if (!submission.transaction.forwarded) submission.since = routing_.nodes->known_commit();
  submission.transaction.forwarded = true;
  Call call{.body = WriteCall{.transaction = submission.transaction,
                              .since = submission.since,
                              .place = submission.place},
            .context = submission.context,
            .database = submission.database};
  SentCall sent{.to = std::move(*leader), .deadline_us = submission.deadline_us, .done = {}};
  sent.done = [self = shared_from_this(), submission = std::move(submission), term = sent.to.term](
                  CallEnd end, Result<CallResponse> answer) mutable {
    self->on_end(std::move(submission), term, end, std::move(answer));
  };
  routing_.sent->send(std::move(sent), std::move(call));
  return true;
}

void LeaderWrites::on_end(Submission submission, Term term, CallEnd end,
                          Result<CallResponse> answer) {
  if (end == CallEnd::answered) return on_reply(std::move(submission), std::move(answer));
  if (end == CallEnd::late) return submission.done(fail(unanswered()));
  if (end == CallEnd::leader_lost && routing_.broken != Rule::give_up_after_two_leaders &&
      is_second_loss(submission.lost_in_term, term))
    return submission.done(fail(two_leaders_lost(Outcome::unknown)));
  doubt(submission);
  retry(std::move(submission));
}

void LeaderWrites::on_reply(Submission submission, Result<CallResponse> answer) {
  if (answer) return submission.done(std::get<WriteReceipt>(std::move(*answer)));
  Error& error = answer.error();
  const bool time_left = routing_.executor.now_us() < submission.deadline_us;
  const bool is_early = submission.place.sequence != 0 && is_out_of_order(error);
  if (!is_early && (!is_no_leader(error) || !time_left))
    return submission.done(fail(std::move(error)));
  // If the outcome is not_applied, this copy is settled. The next leader knows about earlier ones.
  if (error.outcome != Outcome::not_applied) doubt(submission);
  retry(std::move(submission));
}

void LeaderWrites::take_back(std::vector<Submission> submissions) {
  for (Submission& submission : submissions) {
    // Submitted by the node itself, or part of a request that will be retried.
    if (submission.kind != EntryKind::batch) {
      submission.done(fail(ErrorCode::leadership_lost, "The leader changed."));
      continue;
    }
    // The process that forwarded this retries it itself. It would not know about a copy that is
    // sent to the next leader from here, which might be committed after the client was told that
    // nothing was written.
    if (submission.is_forwarded) {
      submission.done(fail(ErrorCode::leadership_lost, "The leader changed.", Outcome::unknown));
      continue;
    }
    retry(std::move(submission));
  }
}

bool LeaderWrites::wait_until_drained(Deadline deadline) {
  const MutexLock lock(drained_mutex_);
  while (outstanding_.total() != 0 && drained_.wait_until(drained_mutex_, deadline)) {
  }
  return outstanding_.total() == 0;
}

CoreCounts LeaderWrites::counts() const {
  CoreCounts counts{.decided = decided_};
  for (std::size_t code = 0; code < kErrorCodes; ++code) counts.refused[code] = refused_[code];
  return counts;
}

}  // namespace quorate
