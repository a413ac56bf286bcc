// Gives a replica the entries of its database, in order and each once. Those that were delivered
// while it had no running lane are read back from the log.
//
// Threads: members marked [any] may be called from any thread, the others only on the lane's
// strand.
#pragma once

#include <atomic>
#include <deque>

#include "core/lanes/lane_runtime.hpp"
#include "core/replica/replica.hpp"

namespace quorate {

// A committed entry on its way to its database.
struct LaneDelivery {
  // Without its payload if too much is waiting already. It is then read back from the log.
  Entry entry;
  // See Committed::matches.
  std::map<NodeId, Index> matches;
  // Count its size in the log and in memory, until it is applied.
  SharedCount::Share bytes;
  SharedCount::Share memory;
};

class LaneFeed {
 public:
  // The replica has the entries up to `stored`.
  LaneFeed(LaneRuntime& runtime, const DeliveredLog& delivered, NodeHealth& health, NodeLoop& loop,
           Replica& replica, Index stored)
      : runtime_(runtime),
        delivered_(delivered),
        health_(health),
        loop_(loop),
        replica_(replica),
        fed_(stored) {}

  // The log has the entries in this range that the replica lacks, and take() gets all later ones.
  void catch_up(EntryRange range);
  // [any] Announces an entry that take() will get.
  void expect(Index index) { expected_ = index; }
  void take(LaneDelivery delivery);
  // Gives the replica what is ready, and tells it how far the log has nothing more for it.
  void feed();
  // Stops counting the entries that are applied by now.
  void release_applied();
  // Drops all that is not applied.
  void clear();

  // Whether it has no entry for the replica, nor expects one.
  bool is_idle() const { return missed_.empty() && waiting_.empty() && expected_ <= taken_; }

 private:
  void read_missed();
  void add(Entry entry);

  LaneRuntime& runtime_;
  const DeliveredLog& delivered_;
  NodeHealth& health_;
  NodeLoop& loop_;
  Replica& replica_;
  // [any]
  std::atomic<Index> expected_ = 0;
  Index taken_ = 0;
  Index fed_;
  // What is left to read back.
  EntryRange missed_;
  bool is_reading_ = false;
  std::deque<LaneDelivery> waiting_;
  // Without their payloads.
  std::deque<LaneDelivery> unapplied_;
  // LaneDelivery::bytes of the deferred batches, which still need room on the disk.
  std::deque<std::pair<Index, SharedCount::Share>> unwritten_;
};

}  // namespace quorate
