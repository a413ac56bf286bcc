// Runs the snapshot that a backup reads through a pipe, and ends it when it is in the node's way:
// for as long as it lasts, the database's write-ahead log can only grow.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread.
#pragma once

#include <memory>
#include <mutex>
#include <optional>

#include "core/replica/replica_verifier.hpp"
#include "core/services/node_runtime.hpp"
#include "core/storage/engine_reads.hpp"
#include "core/storage/snapshot_pipe.hpp"
#include "core/writing/replica_progress.hpp"

namespace quorate {

class SnapshotStreamer {
 public:
  SnapshotStreamer(const NodeRuntime& node, const EngineReads& engine_reads, SnapshotSource* source,
                   const ReplicaProgress& progress, ReplicaVerifier& verifier)
      : node_(node),
        engine_reads_(engine_reads),
        source_(source),
        progress_(progress),
        verifier_(verifier) {}

  // [any] Fills the pipe and ends it, in place of any earlier one. If `yields` is true, the pipe
  // ends with `overloaded` once the engine is held up by readers. Other errors: disk_full,
  // node_unavailable, and those of SnapshotSource::stream_snapshot().
  void start(const std::shared_ptr<SnapshotPipe>& pipe, bool yields);
  void expire(std::int64_t now_us, bool is_disk_full);
  // [any] Ends the pipe, and every later one.
  void close(const Error& why);

 private:
  struct Running {
    std::weak_ptr<SnapshotPipe> pipe;
    bool yields = false;
    std::int64_t began_us = 0;
    Index applied = 0;
    // The disk was not full at some time since then.
    bool had_room = false;
  };

  const NodeRuntime& node_;
  const EngineReads& engine_reads_;
  SnapshotSource* const source_;
  const ReplicaProgress& progress_;
  ReplicaVerifier& verifier_;
  // Guards everything below.
  std::mutex mutex_;
  Running running_;
  std::optional<Error> closed_;
};

}  // namespace quorate
