// The side of a replicated engine that runs SQL on a leader. An SQL statement runs only once.
//
// The draft is the replica, plus the batches that are not applied yet. prepare() and extend() add
// transactions to the open batch, changes() seals it, and the next batch may then run on top.
// Nothing in the draft is durable or visible to readers.
//
// Between the sealed batches and the open one lies the released batch. Its interactive transactions
// have committed in the draft and released the write lock early. changes() seals them as one batch.
//
// Threads: the node's writer thread. Calls block.
//
// Errors. If a call fails, the open batch is gone; the released batch and the sealed ones stay. The
// error is `corrupt` if the draft meets damage in the replica.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "core/storage/engine.hpp"

namespace quorate {

// A part of what a batch has changed, for EngineReplica::apply(). Only the engine knows its
// format.
struct ChangesPart {
  std::string bytes;
  bool is_last = false;
  // How much a node writes to apply it, if the engine can tell. That may be far more than its size.
  std::uint64_t written_bytes = 0;
};

class EngineDraft {
 public:
  virtual ~EngineDraft() = default;

  // Opens a batch and runs each transaction as if in its own savepoint. A failed transaction does
  // not fail the batch. Precondition: no batch is open, other than a transaction between two steps,
  // which is rolled back, and the released batch is empty.
  virtual Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits) = 0;
  // These two work as in StorageEngine.
  virtual Result<BatchOutcome> prepare_step(const Transaction& step,
                                            const PrepareLimits& limits) = 0;
  virtual bool has_open_turn() const = 0;
  // Offers the open batch, whose step has just committed, to the released batch. Returns true if
  // the next step may run on top of it. Otherwise changes() or drop_draft() must follow.
  virtual Result<bool> release_early() { return false; }
  // Number of transactions in the released batch.
  virtual std::size_t released() const { return 0; }

  // Runs more transactions in the open batch, as if prepare() had been given them after its own.
  // Returns nullopt if the whole batch has to be re-run; no batch is open then.
  virtual Result<std::optional<BatchOutcome>> extend(const Batch& more,
                                                     const PrepareLimits& limits) = 0;
  // Returns what the released batch and the open batch have changed, in parts of about `max_bytes`
  // each. A transaction between two steps is left out, and stays open. From the first call on,
  // nothing can be run until the last part has sealed the batch. A failure in any later call than
  // the first also drops the draft.
  virtual Result<ChangesPart> changes(std::size_t max_bytes) = 0;
  // Discards the open batch, if there is one. Between two parts of changes(), it drops the draft.
  virtual void discard_batch() noexcept = 0;
  // Discards all batches, also the released one, so that the next batch runs on the replica. Sealed
  // changes can still be applied. Must be called when a sealed batch will not be the next to be
  // committed. Committing changes other than those of the oldest sealed batch does the same.
  virtual void drop_draft() noexcept = 0;
  // Whether it knows Transaction::is_series. May be called on any thread.
  virtual bool runs_series() const { return false; }
  // Whether the engine has work of its own to add to the next batch, which should therefore come
  // soon, even if its transaction has no statements.
  virtual bool needs_batch() const { return false; }
};

}  // namespace quorate
