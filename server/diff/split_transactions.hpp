// With journal_mode OFF or MEMORY, a transaction reaches a volume in many commits, and nothing
// marks its end. SQLite spills pages, moves its change counter, and writes the rest in ascending
// order. What the next transaction spills looks like that rest, so only a pause separates two, and
// a span may have several.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "server/diff/commit_reader.hpp"

namespace quorate {

class SplitTransactions {
 public:
  using Sink = std::function<void(const LoggedCommit&)>;

  // It gets the chosen commits in their order, each once its transaction has ended.
  explicit SplitTransactions(Sink sink) : sink_(std::move(sink)) {}

  void add(LoggedCommit commit);
  void finish();

 private:
  struct Transaction {
    LoggedCommit::Span span;
    // These two are of its last write.
    std::int64_t time_us = 0;
    std::uint64_t offset = 0;
    // Since the change counter has moved, its writes have ascended without a pause.
    bool is_committing = false;
    // If a journal comes and goes within each commit, all move the change counter.
    bool is_split = false;
    bool has_ended = false;
  };
  struct Held {
    LoggedCommit commit;
    // May be null.
    std::shared_ptr<Transaction> transaction;
  };

  std::shared_ptr<Transaction> follow(const LoggedCommit& commit,
                                      const diff::CommitEffects::BareWrite& write);
  void pass_on_first();

  Sink sink_;
  // By file.
  std::map<std::string, std::shared_ptr<Transaction>> open_;
  std::deque<Held> held_;
};

}  // namespace quorate
