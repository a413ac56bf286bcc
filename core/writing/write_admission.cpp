#include "core/writing/write_admission.hpp"

#include <algorithm>
#include <utility>

namespace quorate {

// They do not even get the outcomes of transactions that they have sent with a key before.
void WriteAdmission::refuse_removed_users(std::vector<Submission>& submissions) {
  std::erase_if(submissions, [this](Submission& submission) {
    Transaction& transaction = submission.transaction;
    Result<void> may = accounts_.decide(transaction.rights, transaction.login);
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
  if (node_.keeps(Rule::look_among_undecided)) std::ranges::for_each(batches_.in_flight, look_in);
  if (batches_.open && node_.keeps(Rule::look_among_gathered)) look_in(*batches_.open);
  look_in(admitted);
  return found;
}

std::vector<Submission> WriteAdmission::admit(std::vector<Submission> submissions) {
  refuse_removed_users(submissions);

  // Admitting one twice does no harm.
  const auto simply_runs = [this](const Submission& each) {
    return !each.transaction.forwarded && !each.transaction.key && scheduler_.admit(each);
  };
  if (std::ranges::all_of(submissions, simply_runs)) return submissions;
  WriteBatch admitted;
  for (Submission& submission : submissions) {
    const Transaction& transaction = submission.transaction;
    const bool is_next = scheduler_.admit(submission);
    auto outcome = outcomes_.outcome_of(submission);
    if (outcome && !*outcome && outcome->error().code == ErrorCode::quarantined) {
      // The next leader can look the key up. This node goes down at its next check of the engine.
      scheduler_.postpone(submission);
      return_to_sender(router_, std::move(submission));
    } else if (outcome) {
      // A key may be free again by now, so this answer must be confirmed. Any other known outcome
      // is final.
      const bool may_change =
          !*outcome && outcome->error().code == ErrorCode::idempotency_key_reused;
      may_change ? responder_.confirm(std::move(submission), std::move(*outcome))
                 : submission.done(std::move(*outcome));
    } else if (!is_next) {
      return_early(router_, std::move(submission));
    } else if (const auto round = find_copy(transaction, admitted)) {
      // If it repeats an earlier one of its sequence, it has nothing to add that others could miss.
      if (*round != WriteBatch::round_of(submission.place)) scheduler_.postpone(submission);
      scheduler_.retry_when_decided(std::move(submission));
    } else if (outcomes_.is_overtaken(submission)) {
      scheduler_.postpone(submission);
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

void return_early(WriteRouter& router, Submission submission) {
  if (submission.is_forwarded) return submission.done(fail(out_of_order()));
  return_to_sender(router, std::move(submission));
}

}  // namespace quorate
