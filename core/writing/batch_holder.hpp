// Has the batch whose parts a replica holds, if there is one. The parts come from the log or, in
// dual_write, from the leader before they are in the log.
//
// Threads: the writer thread.
#pragma once

#include <optional>

#include "core/services/node_runtime.hpp"
#include "core/writing/deferred_batches.hpp"
#include "core/writing/held_batch.hpp"

namespace quorate {

class BatchHolder {
 public:
  BatchHolder(const NodeRuntime& node, EngineReplica& engine, DeferredBatches& deferred)
      : node_(node), engine_(engine), deferred_(deferred) {}

  // Writes a part of a batch to the replica, on top of the parts before it, which must be held. On
  // failure, nothing is held. Deferred batches are written first.
  Result<void> hold(BatchRecord record);
  void release() { held_.reset(); }

  explicit operator bool() const { return held_.has_value(); }
  HeldBatch& operator*() { return *held_; }
  HeldBatch* operator->() { return &*held_; }

 private:
  const NodeRuntime& node_;
  EngineReplica& engine_;
  DeferredBatches& deferred_;
  std::optional<HeldBatch> held_;
};

// Returns what a node makes of this failure to apply a committed entry. Every sound copy can apply
// it, so unless the disk failed or a retry may help, the error is `quarantined`.
Error failure_to_apply(Error error, Index index);

}  // namespace quorate
