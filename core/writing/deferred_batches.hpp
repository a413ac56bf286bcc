// Keeps small committed batches in memory while a database is written often and not read, and then
// writes them to the engine in one commit (docs/internals/decisions/0043-deferred-batches.md).
//
// A deferred batch counts as applied. The log has it durably, and a leader's draft has its changes.
// Whatever else needs the engine to be current calls write() first. If the lane goes down, the next
// one reads the batches from the log again.
//
// Threads: members marked [any] may be called from any thread, the others only on the writer
// thread.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/services/node_loop.hpp"
#include "core/services/node_runtime.hpp"
#include "core/storage/group_committer.hpp"
#include "core/storage/space_reserve.hpp"
#include "core/wire/batch_codec.hpp"

namespace quorate {

class DeferredBatches {
 public:
  // Defers nothing if `engine` is null. `reserve` may be null too.
  DeferredBatches(const NodeRuntime& node, NodeLoop& loop, GroupCommitter* engine,
                  SpaceReserve* reserve, std::function<void()> on_written)
      : node_(node),
        loop_(loop),
        engine_(engine),
        reserve_(reserve),
        on_written_(std::move(on_written)) {}

  // Returns false if the batch must be written at once. `is_own`: this lane has proposed it.
  bool add(const BatchRecord& record, Position position, bool is_own);
  // Errors: those of GroupCommitter::commit_group(). The batches then stay, and each call fails
  // alike until retry(). The applier deals with that, so other callers may ignore it.
  Result<void> write();
  Result<void> retry();
  // For PrepareLimits::stop, so that no read has to wait for a long transaction.
  void write_during_transaction(bool is_long);
  // Whether a read waits for them, or they are too old or too many.
  bool is_due() const;

  bool empty() const { return group_.batches.empty(); }
  bool has_failed() const { return group_.failure.has_value(); }
  // Whether one of them has never been in this lane's draft.
  bool has_foreign() const { return group_.has_foreign; }
  // Whether they change the size of the content, or of the large results under keys.
  bool affects_size_limit() const { return group_.is_resized || group_.has_large_outcome; }
  // These two are of the last batch, and require one.
  Index last_index() const { return group_.batches.back().position.index; }
  std::uint64_t database_bytes() const { return group_.database_bytes; }
  std::optional<std::string> find_outcome(const std::string& key) const;

  // [any] Has the batches written soon, and the next ones at once. Returns the index that the read
  // must wait for: 0 if there are none, or if they cannot be written.
  Index note_read();

 private:
  struct Group {
    std::vector<CommittedBatch> batches;
    // For each key, its batch and its place among that one's outcomes.
    std::unordered_map<std::string, std::pair<std::size_t, std::size_t>> keys;
    std::int64_t since_us = 0;
    std::size_t bytes = 0;
    std::uint64_t written_bytes = 0;
    std::uint64_t database_bytes = 0;
    bool is_resized = false;
    bool has_large_outcome = false;
    bool has_foreign = false;
    std::optional<Error> failure;
  };

  // Counts a batch, and returns whether the recent ones have come quickly and were not read.
  bool is_busy_after_batch();

  const NodeRuntime& node_;
  NodeLoop& loop_;
  GroupCommitter* const engine_;
  SpaceReserve* const reserve_;
  const std::function<void()> on_written_;
  Group group_;
  std::size_t unread_batches_ = 0;
  std::int64_t last_batch_us_ = 0;
  // [any] A read has come since the last batch.
  std::atomic<bool> is_read_ = false;
  // [any] What note_read() returns.
  std::atomic<Index> awaited_index_ = 0;
};

}  // namespace quorate
