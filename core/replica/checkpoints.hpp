// Makes one database durable from time to time, so that the log can be compacted.
//
// Threads: the writer thread. Flushes block it, and one that fails takes the lane down.
#pragma once

#include <cstddef>
#include <optional>

#include "core/services/node_health.hpp"
#include "core/services/node_runtime.hpp"
#include "core/storage/engine_replica.hpp"
#include "core/writing/replica_progress.hpp"

namespace quorate {

class Checkpoints {
 public:
  Checkpoints(const NodeRuntime& node, NodeHealth& health, EngineReplica& engine,
              ReplicaProgress& progress)
      : node_(node), health_(health), engine_(engine), progress_(progress) {}

  // Counts an entry that is about to be applied.
  void note(const Entry& entry);
  bool is_due() const;
  // Flushes, unless no entry has come since the last checkpoint and it is not forced.
  void make(bool is_forced);
  // Flushes in any case. Returns the index up to which the database is durable, or nullopt if the
  // flush fails.
  std::optional<Index> flush();

 private:
  const NodeRuntime& node_;
  NodeHealth& health_;
  EngineReplica& engine_;
  ReplicaProgress& progress_;
  std::size_t unflushed_bytes_ = 0;
  std::size_t unflushed_entries_ = 0;
};

}  // namespace quorate
