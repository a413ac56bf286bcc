// Limits how many lanes are open. The others queue for a place, and lanes that are unused are asked
// to give up theirs.
//
// Not thread-safe: the LaneTable's mutex guards it.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>

#include "core/lanes/lacking_databases.hpp"
#include "core/lanes/lane_slot.hpp"

namespace quorate {

class LanePlaces {
 public:
  // All must outlive it.
  LanePlaces(const NodeRuntime& node, std::map<DatabaseId, LaneSlot>& slots,
             const LackingDatabases& lacking)
      : node_(node), slots_(slots), lacking_(lacking) {}

  void enqueue(DatabaseId id);
  void leave_queue(DatabaseId id) { std::erase(queue_, id); }
  // Removes the first from the queue, if there is a place for it.
  std::optional<DatabaseId> admit_next();
  void take(DatabaseId id) { placed_.insert(id); }
  void release(DatabaseId id) { placed_.erase(id); }
  const std::set<DatabaseId>& placed() const { return placed_; }

  // Notes that the lane is used.
  void touch(LaneSlot& slot) const;
  // Asks those to close that have been unused for longest, until all that wait would fit.
  void make_room();
  void close_unused(std::int64_t now_us);
  // Adds places if the queue does not move.
  void unblock(std::int64_t now_us);

 private:
  void ask_to_close(LaneSlot& slot, bool must_close) const;

  const NodeRuntime& node_;
  std::map<DatabaseId, LaneSlot>& slots_;
  const LackingDatabases& lacking_;
  std::set<DatabaseId> placed_;
  std::deque<DatabaseId> queue_;
  // Places beyond the usual ones, while lanes cannot be closed.
  std::size_t extra_places_ = 0;
  // When the queue has last moved, or was empty.
  std::int64_t moved_us_ = 0;
};

}  // namespace quorate
