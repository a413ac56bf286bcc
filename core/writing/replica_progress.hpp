// Holds how far one replica has come in the log. Its writes and its applier meet here.
//
// Threads: members marked [any] may be used on any thread, the others only on the writer thread.
#pragma once

#include <atomic>
#include <deque>

#include "core/consensus/types.hpp"
#include "core/writing/deferred_batches.hpp"

namespace quorate {

struct ReplicaProgress {
  // Count as applied, but are not in the engine yet.
  DeferredBatches& deferred;
  // Entries of other databases count as applied once those of this one before them are.
  Position applied;
  // [any] How far reads see: the index of `applied` or, while batches are deferred, one before
  // them.
  std::atomic<Index> applied_index = 0;
  // [any] The last entry of this database itself that is applied.
  std::atomic<Index> own_index = 0;
  // [any] Clients have been told that this entry is committed. Reads wait until it is applied.
  std::atomic<Index> answered_index = 0;
  // Up to this index, the database survives a power failure without the log.
  Index durable = 0;
  // Committed entries, in log order.
  std::deque<Entry> to_apply = {};
  // Up to here, the log has no entries of this database but those in `to_apply`.
  Position passed = {};
  // The next progress report to the leader must not be delayed.
  bool report_due = false;
};

}  // namespace quorate
