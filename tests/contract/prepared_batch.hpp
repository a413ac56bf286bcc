// The open batch of an engine's draft, as an object.
#pragma once

#include <utility>

#include "core/storage/engine_draft.hpp"

namespace quorate {

// Discards the batch when it goes out of scope, unless it is sealed by then.
class PreparedBatch {
 public:
  PreparedBatch(EngineDraft& engine, BatchOutcome outcome)
      : engine_(&engine), outcome_(std::move(outcome)) {}
  PreparedBatch(PreparedBatch&& other) noexcept
      : engine_(std::exchange(other.engine_, nullptr)), outcome_(std::move(other.outcome_)) {}
  PreparedBatch& operator=(PreparedBatch&&) = delete;
  ~PreparedBatch() {
    if (engine_ != nullptr) engine_->discard_batch();
  }

  // The outcome of the transactions that were run last.
  const BatchOutcome& outcome() const { return outcome_; }
  BatchOutcome& outcome() { return outcome_; }

  // Returns false if the whole batch has to be prepared again. Then, and on failure, no batch
  // is open any more.
  Result<bool> extend(const Batch& more, const PrepareLimits& limits) {
    EngineDraft* const engine = std::exchange(engine_, nullptr);
    Result<std::optional<BatchOutcome>> outcome = engine->extend(more, limits);
    if (!outcome) return fail(outcome);
    if (!*outcome) return false;
    engine_ = engine;
    outcome_ = std::move(**outcome);
    return true;
  }

  // Must not be called again after a failure or the last part.
  Result<ChangesPart> changes(std::size_t max_bytes) {
    EngineDraft* const engine = std::exchange(engine_, nullptr);
    Result<ChangesPart> part = engine->changes(max_bytes);
    if (part && !part->is_last) engine_ = engine;
    return part;
  }

 private:
  EngineDraft* engine_;
  BatchOutcome outcome_;
};

inline Result<PreparedBatch> prepare_batch(EngineDraft& engine, const Batch& batch,
                                           const PrepareLimits& limits) {
  Result<BatchOutcome> outcome = engine.prepare(batch, limits);
  if (!outcome) return fail(outcome);
  return PreparedBatch(engine, std::move(*outcome));
}

}  // namespace quorate
