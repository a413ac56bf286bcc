// Which of the transactions that were taken from the queue run now.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/node/write_pipeline.hpp"

namespace quorate {

// They do not even get the outcomes of transactions that they have sent with a key before.
void WritePipeline::refuse_removed_users(std::vector<Submission>& submissions) {
  std::erase_if(submissions, [this](Submission& submission) {
    Transaction& transaction = submission.transaction;
    Result<void> may = node_.decide(transaction.rights, transaction.login);
    submission.reads_only = transaction.rights && !transaction.rights->allow_writing();
    if (may) return false;
    if (transaction.key) {
      may.error().outcome = Outcome::unknown;
      submission.done(fail(may));
    } else {
      refuse(submission, may.error());
    }
    return true;
  });
}

// Answers submissions that already have an outcome, postpones those that the batch already contains
// a copy of, and returns to their senders those that would overtake others of their sequence.
std::vector<Submission> WritePipeline::admitted(std::vector<Submission> submissions) {
  // Admitting one twice does no harm.
  const auto simply_runs = [this](const Submission& each) {
    return !each.transaction.forwarded && !each.transaction.key && order_.admit(each.place);
  };
  if (std::ranges::all_of(submissions, simply_runs)) return submissions;
  std::set<std::string> ids;
  // With the round of the sequence in which the key was sent.
  std::map<std::string, std::pair<std::uint64_t, std::uint64_t>> keys;
  const auto round_of = [](const Submission& each) {
    return std::pair(each.place.sequence, each.place.round);
  };
  if (is_gathering() && node_.keeps(Rule::look_among_gathered)) {
    for (std::size_t i = 0; i < in_flight_->batch.size(); ++i) {
      const Transaction& transaction = in_flight_->batch[i];
      if (transaction.forwarded) ids.insert(transaction.id);
      if (transaction.key) keys[transaction.key->key] = round_of(in_flight_->submissions[i]);
    }
  }
  std::vector<Submission> fresh;
  std::vector<Submission> again;
  for (Submission& submission : submissions) {
    const Transaction& transaction = submission.transaction;
    const bool is_next = order_.admit(submission.place);
    if (auto outcome = outcomes_.outcome_of(submission)) {
      // A key may be free again by now, so this answer must be confirmed. Any other known outcome
      // is final.
      const bool may_change =
          !*outcome && outcome->error().code == ErrorCode::idempotency_key_reused;
      may_change ? confirm(std::move(submission), std::move(*outcome))
                 : submission.done(std::move(*outcome));
    } else if (!is_next) {
      return_early(std::move(submission));
    } else if ((transaction.forwarded && ids.contains(transaction.id)) ||
               (transaction.key && keys.contains(transaction.key->key))) {
      // If it repeats an earlier one of its sequence, it has nothing to add that others could miss.
      const auto twin = transaction.key ? keys.find(transaction.key->key) : keys.end();
      if (twin == keys.end() || twin->second != round_of(submission))
        order_.postpone(submission.place);
      again.push_back(std::move(submission));
    } else if (outcomes_.is_overtaken(submission)) {
      order_.postpone(submission.place);
      submission.done(fail(ErrorCode::no_leader,
                           "Another attempt with this key has just failed. Send it again."));
    } else {
      // What cannot have changed anything may run again. Nobody may fill the disk with results.
      if (submission.reads_only) submission.transaction.key.reset();
      if (transaction.forwarded) ids.insert(transaction.id);
      if (transaction.key) keys[transaction.key->key] = round_of(submission);
      fresh.push_back(std::move(submission));
    }
  }
  for (Submission& submission : again) queue_.put_back(std::move(submission));
  return fresh;
}

void WritePipeline::return_to_sender(Submission submission) {
  std::vector<Submission> back;
  back.push_back(std::move(submission));
  node_.options.observer.on_returned(std::move(back));
}

// It would overtake another transaction of its sequence.
void WritePipeline::return_early(Submission submission) {
  if (submission.is_forwarded) return submission.done(fail(out_of_order()));
  return_to_sender(std::move(submission));
}

}  // namespace quorate
