// Writes log entries to a node's copy: holds the parts of a batch, and commits them with the last.
//
// Threads: the writer thread.
#pragma once

#include <string>
#include <vector>

#include "core/storage/engine_replica.hpp"
#include "core/wire/batch_codec.hpp"

namespace quorate {

// The parts of one batch that have come so far.
struct BatchParts {
  explicit BatchParts(const BatchRecord& first) : id(first.id), mode(first.mode) {}

  // Whether the record is the next part.
  bool continues_with(const BatchRecord& record) const {
    return record.id == id && record.part == parts;
  }
  // Counts the next part, and moves its transactions here.
  void take(BatchRecord& record);

  const BatchId id;
  const ConsistencyMode mode;
  // Number of parts in it.
  std::uint32_t parts = 0;
  // Transactions whose outcomes every node must know.
  std::vector<KnownTransaction> transactions;
};

// For a replay that meets a part without those before it. Error: corrupt, if it is the last one.
Result<void> skip_stray_part(const BatchRecord& record);

// The parts of one batch that the copy holds. Releases them when it goes out of scope.
class HeldBatch : public BatchParts {
 public:
  HeldBatch(EngineReplica& engine, const BatchRecord& first) : BatchParts(first), engine_(engine) {}
  HeldBatch(const HeldBatch&) = delete;
  HeldBatch& operator=(const HeldBatch&) = delete;
  ~HeldBatch() { engine_.release(); }

  // Errors: those of EngineReplica::apply(). After one, this object can only be destroyed.
  Result<void> add(BatchRecord record);
  // Commits the parts, and the outcomes of transactions that have a key.
  Result<void> commit(Position position);

  // When the last part was added.
  std::int64_t since_us = 0;
  // At least one part is in the log, so the log also tells when to discard the batch.
  bool is_in_log = false;

 private:
  EngineReplica& engine_;
  std::int64_t clock_us_ = 0;
};

// Returns what is stored for the transactions with a key, in a batch that commits at this position.
std::vector<KeyedOutcome> keyed_outcomes_of(const std::vector<KnownTransaction>& transactions,
                                            ConsistencyMode mode, Position position);

// Returns what an entry that is no batch changes besides the position. Errors: corrupt.
Result<MetaChange> meta_change_of(const Entry& entry);

}  // namespace quorate
