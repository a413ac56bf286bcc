// Holds the writes that a leader has run and not answered yet: open in the draft, or on their way
// through the log.
//
// Threads: the writer thread.
#pragma once

#include <algorithm>
#include <deque>
#include <limits>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "core/services/submission.hpp"
#include "core/storage/space_ledger.hpp"
#include "core/wire/batch_codec.hpp"

namespace quorate {

// A response that commits nothing, usually a refusal. It is not sent before it is certain.
struct PendingAnswer {
  // `done` is null once it has been called.
  Submission submission;
  Result<WriteReceipt> answer;
  // How many of the batch's successful transactions ran before it.
  std::size_t after = 0;
  // It was computed after the batch was closed, so that commit does not confirm the leader for it.
  bool needs_confirmation = false;
};

// Transactions that are committed together, or one entry of another kind.
struct WriteBatch {
  // A sequence, and the round in which it was sent.
  using Round = std::pair<std::uint64_t, std::uint64_t>;
  static Round round_of(const SequencePlace& place) { return {place.sequence, place.round}; }

  // Adds the transaction to `ids` and `keys`.
  void note(const Transaction& transaction, const SequencePlace& place);
  // Removes all that are not answered yet, in the order in which they ran.
  std::vector<Submission> take_submissions();
  std::size_t size() const { return submissions.size() + refused.size(); }

  EntryKind kind = EntryKind::batch;
  Term term = 0;
  ConsistencyMode mode = ConsistencyMode::quorum;
  BatchId id = {};

  // --- what has run ---
  // The successful ones. `done` is null once it has been called.
  std::vector<Submission> submissions = {};
  // Their transactions and results, in the same order.
  Batch transactions = {};
  std::vector<TransactionResult> results = {};
  // Computed on top of this batch and those before it, and valid once they are committed.
  std::vector<PendingAnswer> refused = {};
  // The forwarded transactions and the keys in it, of which no copy may run meanwhile.
  std::unordered_set<std::string> ids = {};
  std::unordered_map<std::string, Round> keys = {};
  // Total size of the submissions.
  std::size_t bytes = 0;
  // How long the statements have taken in total.
  std::int64_t prepared_us = 0;
  // When the statements would have started if they had run without a break.
  std::int64_t begun_us = 0;
  // No more transactions may be added.
  bool is_full = false;
  // Its transactions are in the engine's released batch, so steps can run on top while it is open.
  bool is_released = false;
  std::int64_t opened_us = 0;

  // --- its way into the log ---
  std::int64_t closed_us = 0;
  std::int64_t clock_us = 0;
  // The latest part.
  std::shared_ptr<const std::string> payload = {};
  // Number and total size of the parts so far.
  std::uint32_t parts = 0;
  std::size_t logged_bytes = 0;
  // The disk space for them.
  std::vector<SpaceReservation> space = {};
  // Some parts were made smaller than usual, for the sake of other databases.
  bool has_small_parts = false;
  // Number of transactions whose outcomes are in the parts so far, where other nodes need them.
  std::size_t told = 0;
  // The engine has returned all changes.
  bool is_sealed = false;
  // `payload` is the part that commits the batch.
  bool is_last_part = true;
  // That part has been proposed, so any leader may commit the batch.
  bool may_commit = false;
  // Number of the latest proposal, to recognize its answer; 0 if there has been none.
  std::uint64_t proposal = 0;
  // Set once the log has accepted the latest part.
  Position position = {};
  // In dual_write: 0 until the leader waits for the other data nodes to commit.
  std::int64_t commit_deadline_us = 0;
  // All clients have their responses.
  bool is_answered = false;
};

// The holder of the write lock runs on top of these. Its own batch is not among them yet.
struct UndecidedBatches {
  bool empty() const { return !open && in_flight.empty(); }
  // Whether the predicate holds for the open batch or one in flight.
  template <typename Predicate>
  bool any_batch(Predicate holds) const {
    return (open && holds(*open)) || std::ranges::any_of(in_flight, holds);
  }
  // Whether a transaction with this id has run successfully, and is not decided yet.
  bool has_run(const std::string& transaction_id) const;

  // The batch that is open in the draft, on top of those in flight.
  std::optional<WriteBatch> open;
  // In log order. All but the last have been accepted by the log.
  std::deque<WriteBatch> in_flight;
  // A majority is known to have followed this node at a later time than this.
  std::int64_t led_at_us = std::numeric_limits<std::int64_t>::min();
};

}  // namespace quorate
