// What the subscribers of one database share. While there are any, it follows the history of a node
// of this process, and tells RecentChanges and LiveQueries what is new. It reads only when the
// database has moved, so a quiet database can close. Without subscribers it rests, and has no
// timer. Thread-safe; a shared_ptr must own it.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>

#include "core/coordinator/database.hpp"
#include "server/history/feeds/recent_changes.hpp"
#include "server/history/feeds/subscriber_pool.hpp"

namespace quorate {

class ChangeHub : public std::enable_shared_from_this<ChangeHub> {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;

  // The pool must outlive its use.
  ChangeHub(SubscriberPool& pool, std::shared_ptr<Database> database, DatabaseId id);

  // Counts a subscriber of this client. Errors: overloaded; those of check_health().
  Result<SharedSlots::Slot> admit(const std::string& client);
  // See RecentChanges::add(). `index` is the last entry that the subscriber does not need.
  void add(Watch& watch, std::uint64_t index);
  void remove(Watch& watch);
  // Returns a retryable error if subscribers should move to another process, or database_gone().
  Result<void> check_health() const;
  // Ends all clients with database_gone(), for good.
  void note_deleted();

  DatabaseId id() const { return id_; }
  RecentChanges& recent() { return recent_; }
  BlockCache& blocks() { return blocks_; }
  const std::shared_ptr<LiveQueries::Source>& live_source() const { return live_source_; }

  // These are shared with other databases.
  SubscriberPool& pool() { return pool_; }
  LargeTexts& large_texts() { return pool_.large_texts; }
  WorkLanes& lanes() { return pool_.lanes; }
  LiveQueries& live() { return pool_.live; }
  SubscriberMemory& sending() { return pool_.sending; }

  // Notes that the database has moved. Returns true if that takes a call of follow().
  bool notice() { return !will_follow_.exchange(true); }

  // The others run on the TailThread.

  // Reads the next page, if there may be one.
  void follow();
  // Rests if nobody has subscribed for a while.
  void tidy(TimePoint now);

 private:
  // Returns the pause before the next read.
  std::chrono::milliseconds take_page(HistoryPlace from, std::uint64_t min_index, HistoryPage page);
  std::chrono::milliseconds take_failure(const Error& failure);
  void end_read(std::chrono::milliseconds pause);

  SubscriberPool& pool_;
  const std::shared_ptr<Database> database_;
  const DatabaseId id_;
  BlockCache blocks_;
  RecentChanges recent_{blocks_};
  const std::shared_ptr<LiveQueries::Source> live_source_;
  // Null while all is well.
  std::atomic<std::shared_ptr<const Error>> trouble_;
  std::atomic<bool> is_deleted_ = false;
  std::atomic<bool> will_follow_ = false;

  // Used only on the TailThread, and reset when the hub rests.
  struct Tail {
    // It reads a page, or pauses after one.
    bool is_busy = false;
    // The pages so far have all that the database had at this index of the log.
    std::uint64_t covered_index = 0;
    // The last entry that it has waited for was not one of this database.
    bool has_met_others = false;
    // The latest read has waited on the node.
    bool waits = false;
    unsigned dull_pages = 0;
    std::optional<TimePoint> failing_since = {};
  } tail_;
};

}  // namespace quorate
