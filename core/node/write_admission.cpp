#include "core/node/write_admission.hpp"

#include <algorithm>
#include <utility>

namespace quorate {

// They do not even get the outcomes of transactions that they have sent with a key before.
void WriteAdmission::refuse_removed_users(std::vector<Submission>& submissions) {
  std::erase_if(submissions, [this](Submission& submission) {
    Transaction& transaction = submission.transaction;
    Result<void> may = node_.decide(transaction.rights, transaction.login);
    submission.reads_only = transaction.rights && !transaction.rights->allow_writing();
    if (may) return false;
    if (transaction.key) {
      may.error().outcome = Outcome::unknown;
      submission.done(fail(may));
    } else {
      responder_.refuse(submission, may.error());
    }
    return true;
  });
}

// Returns nullopt if no undecided transaction has the same forwarded id or key. Otherwise, returns
// the round in which that key was sent, or a round of no sequence.
std::optional<WriteBatch::Round> WriteAdmission::find_copy(const Transaction& transaction,
                                                           const WriteBatch& admitted) const {
  std::optional<WriteBatch::Round> found;
  const auto look_in = [&](const WriteBatch& batch) {
    const auto twin = transaction.key ? batch.keys.find(transaction.key->key) : batch.keys.end();
    if (twin != batch.keys.end()) found = twin->second;
    if (!found && transaction.forwarded && batch.ids.contains(transaction.id)) found.emplace();
  };
  if (node_.keeps(Rule::look_among_undecided)) std::ranges::for_each(pending_.in_flight, look_in);
  if (pending_.open && node_.keeps(Rule::look_among_gathered)) look_in(*pending_.open);
  look_in(admitted);
  return found;
}

std::vector<Submission> WriteAdmission::admit(std::vector<Submission> submissions) {
  refuse_removed_users(submissions);
  SequenceOrder& order = pending_.order;
  // Admitting one twice does no harm.
  const auto simply_runs = [&order](const Submission& each) {
    return !each.transaction.forwarded && !each.transaction.key && order.admit(each.place);
  };
  if (std::ranges::all_of(submissions, simply_runs)) return submissions;
  WriteBatch admitted;
  for (Submission& submission : submissions) {
    const Transaction& transaction = submission.transaction;
    const bool is_next = order.admit(submission.place);
    auto outcome = outcomes_.outcome_of(submission);
    if (outcome && !*outcome && outcome->error().code == ErrorCode::quarantined) {
      // The next leader can look the key up. This node goes down at its next check of the engine.
      order.postpone(submission.place);
      return_to_sender(node_, std::move(submission));
    } else if (outcome) {
      // A key may be free again by now, so this answer must be confirmed. Any other known outcome
      // is final.
      const bool may_change =
          !*outcome && outcome->error().code == ErrorCode::idempotency_key_reused;
      may_change ? responder_.confirm(std::move(submission), std::move(*outcome))
                 : submission.done(std::move(*outcome));
    } else if (!is_next) {
      return_early(node_, std::move(submission));
    } else if (const auto round = find_copy(transaction, admitted)) {
      // If it repeats an earlier one of its sequence, it has nothing to add that others could miss.
      if (*round != WriteBatch::round_of(submission.place)) order.postpone(submission.place);
      pending_.queue.put_back(std::move(submission));
      pending_.is_draining = true;
    } else if (outcomes_.is_overtaken(submission)) {
      order.postpone(submission.place);
      submission.done(
          fail(ErrorCode::no_leader, "Another attempt with this key has just failed. Retry."));
    } else {
      // What cannot have changed anything may run again. Nobody may fill the disk with results.
      if (submission.reads_only) submission.transaction.key.reset();
      admitted.note(transaction, submission.place);
      admitted.submissions.push_back(std::move(submission));
    }
  }
  return std::move(admitted.submissions);
}

void return_to_sender(const NodeContext& node, Submission submission) {
  std::vector<Submission> back;
  back.push_back(std::move(submission));
  node.options.observer.on_returned(std::move(back));
}

void return_early(const NodeContext& node, Submission submission) {
  if (submission.is_forwarded) return submission.done(fail(out_of_order()));
  return_to_sender(node, std::move(submission));
}

}  // namespace quorate
