// The side of a replicated engine that runs SQL on a leader. An SQL statement runs only once.
//
// The draft is the replica, plus the batches that are not applied yet. prepare() and extend() add
// transactions to the open batch, changes() seals it, and the next batch may then run on top.
// Nothing in the draft is durable or visible to readers. Only the format `pages` has a draft.
//
// Threads: the node's writer thread. Calls block.
//
// Errors. If a call fails, the open batch is gone and the sealed ones stay. The error is `corrupt`
// if the draft meets damage in the replica.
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
};

class EngineDraft {
 public:
  virtual ~EngineDraft() = default;

  // Opens a batch and runs each transaction as if in its own savepoint. A failed transaction does
  // not fail the batch. Precondition: no batch is open, other than a transaction between two steps,
  // which is rolled back.
  virtual Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits) = 0;
  // These two work as in StorageEngine.
  virtual Result<BatchOutcome> prepare_step(const Transaction& step,
                                            const PrepareLimits& limits) = 0;
  virtual bool has_open_turn() const = 0;

  // Runs more transactions in the open batch, as if prepare() had been given them after its own.
  // Returns nullopt if the whole batch has to be re-run; no batch is open then.
  virtual Result<std::optional<BatchOutcome>> extend(const Batch& more,
                                                     const PrepareLimits& limits) = 0;
  // Returns what the open batch has changed, in parts of about `max_bytes` each. After the first
  // call, nothing more can be run in the batch. With the last part it is sealed. A failure in any
  // later call than the first also drops the draft.
  virtual Result<ChangesPart> changes(std::size_t max_bytes) = 0;
  // Discards the open batch, if there is one. Once changes() has returned a part of it, that drops
  // the draft.
  virtual void discard_batch() noexcept = 0;
  // Discards the open batch and all sealed ones, so that the next batch runs on the replica. Their
  // changes can still be applied. Must be called when a sealed batch will not be the next to be
  // committed. Committing changes other than those of the oldest sealed batch does the same.
  virtual void drop_draft() noexcept = 0;
  // Whether the engine has work of its own to add to the next batch, which should therefore come
  // soon, even if its transaction has no statements.
  virtual bool needs_batch() const { return false; }
};

}  // namespace quorate
