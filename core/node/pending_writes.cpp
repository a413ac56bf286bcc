#include "core/node/pending_writes.hpp"

#include <algorithm>
#include <ranges>

namespace quorate {

void WriteBatch::note(const Transaction& transaction, const SequencePlace& place) {
  if (transaction.forwarded) ids.insert(transaction.id);
  if (transaction.key) keys[transaction.key->key] = round_of(place);
}

std::vector<Submission> WriteBatch::take_submissions() {
  std::vector<Submission> all;
  auto pending = refused.begin();
  for (std::size_t i = 0; i <= submissions.size(); ++i) {
    for (; pending != refused.end() && pending->after == i; ++pending)
      all.push_back(std::move(pending->submission));
    if (i == submissions.size()) break;
    if (kind == EntryKind::batch) submissions[i].transaction = std::move(transactions[i]);
    all.push_back(std::move(submissions[i]));
  }
  submissions.clear();
  transactions.clear();
  refused.clear();
  std::erase_if(all, [](const Submission& each) { return !each.done; });
  return all;
}

bool PendingWrites::has_run(const std::string& transaction_id) const {
  return any_batch([&](const WriteBatch& batch) {
    return std::ranges::find(batch.transactions, transaction_id, &Transaction::id) !=
           batch.transactions.end();
  });
}

// A slow transaction of the same sequence may be waiting behind these, and get its turn first.
void PendingWrites::requeue(std::vector<Submission> submissions) {
  for (Submission& submission : std::views::reverse(submissions)) {
    order.postpone(submission.place);
    queue.put_in_front(std::move(submission));
  }
}

}  // namespace quorate
