#include "server/diff/split_transactions.hpp"

#include <cstddef>

namespace quorate {

std::shared_ptr<SplitTransactions::Transaction> SplitTransactions::follow(
    const LoggedCommit& commit, const diff::CommitEffects::BareWrite& write) {
  constexpr std::int64_t kShortPauseUs = 50'000;
  std::shared_ptr<Transaction>& open = open_[write.file];
  if (open && open->is_committing) {
    const bool has_paused = commit.time_us - open->time_us > kShortPauseUs;
    const bool starts_over = write.moves_change_counter || write.offset < open->offset;
    open->is_committing = !has_paused && !starts_over;
    if (has_paused && starts_over) std::exchange(open, nullptr)->has_ended = true;
  }
  if (!open) open = std::make_shared<Transaction>(Transaction{.span = {.first = commit.index}});
  open->span.last = commit.index;
  open->time_us = commit.time_us;
  open->offset = write.offset;
  open->is_committing |= write.moves_change_counter;
  open->is_split |= !write.moves_change_counter;
  return open;
}

void SplitTransactions::add(LoggedCommit commit) {
  constexpr std::int64_t kMaxPauseUs = 1'000'000;
  constexpr std::size_t kMaxHeldCommits = 1'000;
  std::erase_if(open_, [&commit](const auto& each) {
    return each.second->has_ended = commit.time_us - each.second->time_us > kMaxPauseUs;
  });
  std::shared_ptr<Transaction> transaction;
  for (const auto& write : commit.effects.bare_writes) transaction = follow(commit, write);
  if (commit.is_chosen) held_.push_back({std::move(commit), std::move(transaction)});
  while (!held_.empty() && (held_.size() > kMaxHeldCommits || !held_.front().transaction ||
                            held_.front().transaction->has_ended))
    pass_on_first();
}

void SplitTransactions::finish() {
  while (!held_.empty()) pass_on_first();
}

void SplitTransactions::pass_on_first() {
  auto& [commit, transaction] = held_.front();
  if (transaction && transaction->is_split && transaction->span.first != transaction->span.last)
    commit.transaction = transaction->span;
  sink_(commit);
  held_.pop_front();
}

}  // namespace quorate
