// Makes a base of the leader's own content, and sends it through the log. No transaction may commit
// meanwhile.
//
// Threads: the writer thread; the base is made on the reader executor.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>

#include "core/host/node_runtime.hpp"
#include "core/host/submission.hpp"
#include "core/storage/engine_files.hpp"
#include "core/storage/snapshot_store.hpp"
#include "core/util/running_digest.hpp"

namespace quorate {

class BaseSender {
 public:
  // Passes a submission to the leader's queue.
  using Propose = std::move_only_function<void(Submission&&)>;
  using OnFailure = std::move_only_function<void(const Error&)>;

  BaseSender(const NodeRuntime& node, EngineFiles& files, SnapshotStore& store,
             std::size_t part_bytes, Propose propose, OnFailure on_failure)
      : node_(node),
        files_(files),
        store_(store),
        part_bytes_(part_bytes),
        propose_(std::move(propose)),
        on_failure_(std::move(on_failure)) {}

  // Needs !is_busy(). On success, the node is reopened with the new content. After a failure, the
  // content is as before. See RestoreEnd for `last_write`.
  void begin(Index last_write);
  // Sends nothing more, and reports no failure.
  void cancel();
  // Also true while a base is still being made for an attempt that was cancelled.
  bool is_busy() const { return is_making_ || is_wanted_; }

 private:
  void send_next();
  void send(RestoreRecord record);
  void give_up(const Error& error);

  const NodeRuntime& node_;
  EngineFiles& files_;
  SnapshotStore& store_;
  const std::size_t part_bytes_;
  Propose propose_;
  OnFailure on_failure_;
  bool is_making_ = false;
  bool is_wanted_ = false;
  // Counts the calls of cancel(), to recognize late answers.
  std::uint64_t attempt_ = 0;
  Index last_write_ = 0;
  RunningDigest sent_;
};

}  // namespace quorate
