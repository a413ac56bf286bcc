#include "core/writing/write_batch.hpp"

#include <algorithm>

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

bool UndecidedBatches::has_run(const std::string& transaction_id) const {
  return any_batch([&](const WriteBatch& batch) {
    return std::ranges::find(batch.transactions, transaction_id, &Transaction::id) !=
           batch.transactions.end();
  });
}

}  // namespace quorate
