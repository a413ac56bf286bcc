// Outcomes of transactions that may be retried. If the response to a forwarded transaction is lost,
// the transaction is sent again under the same id, to the same leader or the next one, and must
// still be committed only once. Every node remembers the outcomes of what it has applied in its
// current run, and knows how far back its memory goes.
//
// Threads: the node's writer thread.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <unordered_map>

#include "core/consensus/types.hpp"
#include "core/data/answers.hpp"

namespace quorate {

class RecentOutcomes {
 public:
  static constexpr std::size_t kMaxBytes = 64UL * 1024 * 1024;
  static constexpr std::size_t kMaxOutcomes = 200'000;

  // Remembers what is applied after `begin`.
  explicit RecentOutcomes(Index begin) : floor_(begin) {}

  // Records an outcome. It replaces an earlier refusal, but never the outcome of an applied
  // transaction. `index` is the index of the applied entry or, for a refusal, the applied index at
  // that time.
  void remember(const std::string& id, Index index, const Result<WriteReceipt>& outcome,
                DatabaseId database = kMainDatabase);

  // Returns the outcome, or nullopt if it is not remembered.
  std::optional<Result<WriteReceipt>> find(const std::string& id) const;

  // Returns true if nothing that was applied after `since` has been forgotten. Then a transaction
  // that is not found was not applied.
  bool reaches_back_to(Index since, DatabaseId database = kMainDatabase) const {
    const auto forgotten = forgotten_.find(database);
    return floor_ <= since && (forgotten == forgotten_.end() || forgotten->second <= since);
  }

 private:
  struct Known {
    Index index = 0;
    DatabaseId database = kMainDatabase;
    bool is_applied = false;
    // A fraction of the size of the outcome itself.
    std::string packed;
  };
  using Outcomes = std::unordered_map<std::string, Known>;

  static std::size_t size_of(const Outcomes::value_type& known);
  void forget_oldest();

  Outcomes outcomes_;
  std::deque<const std::string*> order_;
  std::size_t bytes_ = 0;
  Index floor_;
  // The highest index that is forgotten, for each database: a busy one must not put all in doubt.
  std::unordered_map<DatabaseId, Index> forgotten_;
};

}  // namespace quorate
