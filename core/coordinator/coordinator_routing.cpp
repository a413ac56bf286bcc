#include "core/coordinator/coordinator_routing.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/util/error_reason.hpp"
#include "core/data/series.hpp"

namespace quorate {
namespace {

// How long to wait before a retry, if there was no leader or it could not answer.
constexpr std::int64_t kRetryUs = 5'000;

// Whether a leader that refuses with this code has first checked that no earlier copy was applied.
bool is_conclusive(ErrorCode code) {
  return !is_retryable(code) && !is_database_failure(code) && code != ErrorCode::replica_mismatch &&
         code != ErrorCode::internal;
}

// Corrects the result of a transaction of which another copy may have been applied: an ordinary
// refusal does not prove that it was not.
Result<WriteReceipt> doubted(Result<WriteReceipt> result) {
  const bool is_open = !result && result.error().outcome == Outcome::not_applied;
  if (!is_open || is_conclusive(result.error().code)) return result;
  result.error().outcome = Outcome::unknown;
  result.error().message += kEarlierAttempt;
  return result;
}

bool is_no_leader(const Error& error) {
  return error.code == ErrorCode::no_leader || error.code == ErrorCode::leadership_lost;
}

}  // namespace

Error no_leader() {
  return {.code = ErrorCode::no_leader, .message = "No leader was found before the deadline."};
}

Error unanswered() {
  return {.code = ErrorCode::leadership_lost,
          .message =
              "The leader did not respond before the deadline. The change may have been applied.",
          .outcome = Outcome::unknown};
}

void doubt(Submission& submission) {
  if (std::exchange(submission.in_doubt, true)) return;
  submission.done = [done = std::move(submission.done)](Result<WriteReceipt> result) mutable {
    done(doubted(std::move(result)));
  };
}

bool may_change(const CallBody& body) {
  return std::holds_alternative<ModeCall>(body) || std::holds_alternative<TransferCall>(body) ||
         std::holds_alternative<MemberCall>(body) || std::holds_alternative<RestoreCall>(body) ||
         std::holds_alternative<AccountsCall>(body) || std::holds_alternative<CatalogCall>(body) ||
         std::holds_alternative<SettingsCall>(body);
}

bool must_read_again(const Error& error) {
  return error.code == ErrorCode::quarantined || error.reason == ErrorReason::database_not_open;
}

// Returns the leader of the highest term that is known to a node of this process, if that leader is
// in another process and reachable.
std::optional<std::pair<NodeId, Term>> MultiDbCoordinator::Routing::remote_leader() {
  std::pair<NodeId, Term> best;
  bool reachable = false;
  const std::shared_lock lock(slots_mutex);
  for (const auto& [id, slot] : slots) {
    if (slot.node == nullptr) continue;
    Leadership known = slot.node->leadership();
    if (known.leader.empty() || known.term <= best.second) continue;
    reachable = slot.node->reaches(known.leader) && !slots.contains(known.leader);
    best = {std::move(known.leader), known.term};
  }
  if (!reachable) return std::nullopt;
  return best;
}

void MultiDbCoordinator::Routing::later(Task task) {
  options.executor.post_at(options.executor.now_us() + kRetryUs, std::move(task));
}

// Returns why waiting for a leader is pointless, if it is: this process is stopping, or all its
// nodes were removed from the cluster.
std::optional<Error> MultiDbCoordinator::Routing::reason_not_to_wait() const {
  if (draining)
    return Error{.code = ErrorCode::shutting_down, .message = "The server is stopping."};
  const std::shared_lock lock(slots_mutex);
  const auto is_removed = [](const auto& each) { return each.second.state == "removed"; };
  if (slots.empty() || !std::ranges::all_of(slots, is_removed)) return std::nullopt;
  const auto& [id, slot] = *slots.begin();
  return Error{.code = ErrorCode::node_unavailable, .message = slot.detail, .node = id};
}

bool MultiDbCoordinator::Routing::may_wait_until(std::int64_t deadline_us) const {
  return options.executor.now_us() < deadline_us && !reason_not_to_wait();
}

Error MultiDbCoordinator::Routing::leaderless() const {
  return reason_not_to_wait().value_or(no_leader());
}

// Runs `then` once a leader is known or the deadline has passed. There is one timer, no matter how
// many tasks wait.
void MultiDbCoordinator::Routing::wait_for_leader(std::int64_t deadline_us, Task then) {
  const std::lock_guard lock(waiting_mutex);
  if (waiting.empty()) later([self = shared_from_this()] { self->look_for_leader(); });
  waiting.emplace(deadline_us, std::move(then));
}

void MultiDbCoordinator::Routing::look_for_leader() {
  const bool is_over = reason_not_to_wait() || with_own_leader([](DbNode&) {}) || remote_leader();
  std::vector<Task> ready;
  {
    const std::lock_guard lock(waiting_mutex);
    const auto end = is_over ? waiting.end() : waiting.upper_bound(options.executor.now_us());
    for (auto each = waiting.begin(); each != end; ++each) ready.push_back(std::move(each->second));
    waiting.erase(waiting.begin(), end);
    if (!waiting.empty()) later([self = shared_from_this()] { self->look_for_leader(); });
  }
  for (Task& task : ready) task();
}

// --- writes ---

void MultiDbCoordinator::Routing::submit(Submission&& submission) {
  const std::size_t bytes = submission.bytes;
  const DatabaseId database = submission.database;
  const std::size_t all_bytes = outstanding_bytes.add(database, bytes);
  const CoreLimits& limits = options.limits;
  const bool has_room = (outstanding.add(database, 1) <= limits.queue_transactions ||
                         outstanding.may_exceed(database, limits.queue_transactions)) &&
                        (all_bytes == bytes || all_bytes <= limits.queue_bytes ||
                         outstanding_bytes.may_exceed(database, limits.queue_bytes));
  // A transaction with a key may have been sent before.
  const bool has_key =
      submission.transaction.key.has_value() && options.broken != Rule::doubt_what_has_a_key;
  const bool is_accepted = has_room && !draining;
  const std::uint64_t sequence = is_accepted ? submission.place.sequence : 0;
  submission.done = [self = shared_from_this(), database, bytes, has_key, sequence,
                     count = transactions_in(submission.transaction),
                     done = std::move(submission.done)](Result<WriteReceipt> r) mutable {
    if (r || count == 1 || holds_for_each(r.error()))
      (r ? self->decided : self->refused[static_cast<std::size_t>(r.error().code)]) += count;
    if (sequence != 0 && self->sequences.finish(sequence)) self->start_over(sequence);
    if (has_key && !r && !is_conclusive(r.error().code)) allow_for_earlier_attempt(r.error());
    done(std::move(r));
    self->finish_one(database, bytes);
  };
  if (!is_accepted) {
    return submission.done(
        draining ? fail(ErrorCode::shutting_down, "The server is stopping.")
                 : fail(ErrorCode::overloaded, "Too many writes are waiting. Retry shortly."));
  }
  if (sequence == 0 || sequences.add(submission)) route(std::move(submission));
}

// Retries a little later, not from within a node's callback, because the next leader may be a node
// of this process.
void MultiDbCoordinator::Routing::retry(Submission submission) {
  if (const std::uint64_t sequence = submission.place.sequence; sequence != 0) {
    if (sequences.take_back(std::move(submission))) start_over(sequence);
    return;
  }
  later([self = shared_from_this(), submission = std::move(submission)]() mutable {
    self->route(std::move(submission));
  });
}

void MultiDbCoordinator::Routing::start_over(std::uint64_t sequence) {
  later([self = shared_from_this(), sequence] {
    self->sequences.start_over(sequence);
    while (auto submission = self->sequences.next(sequence)) {
      if (self->options.executor.now_us() < submission->deadline_us) {
        self->route(std::move(*submission));
      } else {
        submission->done(
            fail(ErrorCode::deadline_exceeded,
                 "The deadline passed while it waited for the transactions before it."));
      }
    }
  });
}

void MultiDbCoordinator::Routing::finish_one(DatabaseId database, std::size_t bytes) {
  outstanding_bytes.remove(database, bytes);
  if (outstanding.remove(database, 1) != 0 || !draining) return;
  const std::lock_guard lock(drained_mutex);
  drained.notify_all();
}

// Passes the submission to the leader as soon as there is one.
void MultiDbCoordinator::Routing::route(Submission&& submission) {
  const auto hand_over = [&](DbNode& leader) { leader.submit(std::move(submission)); };
  if (with_own_leader(hand_over) || forward(submission)) return;
  const std::int64_t deadline_us = submission.deadline_us;
  if (!may_wait_until(deadline_us)) {
    return submission.done(std::unexpected(submission.in_doubt ? unanswered() : leaderless()));
  }
  wait_for_leader(deadline_us,
                  [self = shared_from_this(), submission = std::move(submission)]() mutable {
                    self->route(std::move(submission));
                  });
}

// From now on, every node remembers the outcome, because this process may send the transaction
// again (RecentOutcomes).
bool MultiDbCoordinator::Routing::forward(Submission& submission) {
  auto leader = remote_leader();
  if (!leader || options.executor.now_us() >= submission.deadline_us) return false;
  if (!submission.transaction.forwarded) submission.since = known_commit();
  submission.transaction.forwarded = true;
  WriteCall call{
      .transaction = submission.transaction, .since = submission.since, .place = submission.place};
  const std::int64_t deadline_us = submission.deadline_us;
  send({.what = std::move(submission), .to = std::move(leader->first), .term = leader->second},
       std::move(call), deadline_us);
  return true;
}

void MultiDbCoordinator::Routing::on_write_reply(Submission submission,
                                                 Result<CallResponse> answer) {
  if (answer) return submission.done(std::get<WriteReceipt>(std::move(*answer)));
  Error& error = answer.error();
  const bool time_left = options.executor.now_us() < submission.deadline_us;
  const bool is_early = submission.place.sequence != 0 && is_out_of_order(error);
  if (!is_early && (!is_no_leader(error) || !time_left))
    return submission.done(fail(std::move(error)));
  // If the outcome is not_applied, this copy is settled. The next leader knows about earlier ones.
  if (error.outcome != Outcome::not_applied) doubt(submission);
  retry(std::move(submission));
}

// --- other requests to the leader ---

void MultiDbCoordinator::Routing::ask(Request request) {
  if (outstanding_asks.fetch_add(1) >= options.limits.waiting_reads) {
    --outstanding_asks;
    return request.done(
        fail(ErrorCode::overloaded, "Too many requests are waiting. Retry shortly."));
  }
  request.done = [self = shared_from_this(),
                  done = std::move(request.done)](Result<CallResponse> answer) mutable {
    --self->outstanding_asks;
    done(std::move(answer));
  };
  route(std::move(request));
}

void MultiDbCoordinator::Routing::route(Request request) {
  auto shared = std::make_shared<Request>(std::move(request));
  const bool is_asked = with_own_leader([&](DbNode& leader) {
    // A node that goes down may never answer; the request then ends at its deadline. A newer term
    // is no reason to retry, because the node may be about to report what caused it (a leadership
    // transfer).
    Call call{.timeout_us = shared->deadline_us - options.executor.now_us(),
              .body = shared->body,
              .context = shared->context,
              .database = shared->database};
    const std::uint64_t id = remember(
        {.what = std::move(*shared), .to = leader.id(), .term = std::numeric_limits<Term>::max()});
    leader.serve(std::move(call), [self = shared_from_this(), id](Result<CallResponse> answer) {
      self->on_reply({.id = id, .answer = std::move(answer)});
    });
  });
  if (is_asked || forward(*shared)) return;
  if (!may_wait_until(shared->deadline_us)) {
    return shared->done(std::unexpected(shared->in_doubt ? unanswered() : leaderless()));
  }
  wait_for_leader(shared->deadline_us,
                  [self = shared_from_this(), shared] { self->route(std::move(*shared)); });
}

bool MultiDbCoordinator::Routing::forward(Request& request) {
  auto leader = remote_leader();
  if (!leader || options.executor.now_us() >= request.deadline_us) return false;
  CallBody body = request.body;
  const std::int64_t deadline_us = request.deadline_us;
  send({.what = std::move(request), .to = std::move(leader->first), .term = leader->second},
       std::move(body), deadline_us);
  return true;
}

void MultiDbCoordinator::Routing::on_answer(Request request, Result<CallResponse> answer) {
  const bool time_left = options.executor.now_us() < request.deadline_us;
  if (!answer && answer.error().outcome == Outcome::unknown)
    request.in_doubt = may_change(request.body);
  // The earlier attempt has removed it.
  const auto* const member = std::get_if<MemberCall>(&request.body);
  if (!answer && request.in_doubt && member != nullptr && member->remove &&
      answer.error().code == ErrorCode::not_found)
    answer = IndexAnswer{.index = known_commit()};
  if (!answer && request.in_doubt && !is_conclusive(answer.error().code)) {
    if (!time_left) return request.done(fail(unanswered()));
    answer.error().outcome = Outcome::unknown;
  }
  // A leader that has met a wrong page makes way for another.
  const bool needs_other_leader =
      !answer && (is_no_leader(answer.error()) ||
                  (must_read_again(answer.error()) && !may_change(request.body)));
  if (!needs_other_leader || !time_left) return request.done(std::move(answer));
  later([self = shared_from_this(), request = std::move(request)]() mutable {
    self->route(std::move(request));
  });
}

// --- NodeObserver ---

void MultiDbCoordinator::Routing::on_returned(std::vector<Submission> submissions) {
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

void MultiDbCoordinator::Routing::on_down(const NodeId& id, NodeState state, Error why) {
  if (options.on_node_down) options.on_node_down(id, state, why);
}

void MultiDbCoordinator::Routing::on_member_call(MemberCall change, std::int64_t deadline_us,
                                                 DbNode::Answer done) {
  options.executor.post([self = shared_from_this(), change = std::move(change), deadline_us,
                         done = std::move(done)]() mutable {
    self->ask({.body = std::move(change), .deadline_us = deadline_us, .done = std::move(done)});
  });
}

}  // namespace quorate
