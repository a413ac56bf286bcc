// What the subscribers of one database share. While there are any, its thread follows the history
// of a node of this process, tells RecentChanges and LiveQueries what is new, and watches whether
// that node is still part of its cluster. Thread-safe.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <stop_token>
#include <thread>

#include "config/history_options.hpp"
#include "core/coordinator/cluster.hpp"
#include "core/coordinator/database.hpp"
#include "server/access/shared_slots.hpp"
#include "server/history/feeds/live_queries.hpp"
#include "server/history/feeds/recent_changes.hpp"
#include "server/history/feeds/work_lanes.hpp"

namespace quorate {

// The error that ends subscribers when the process stops.
Error server_is_stopping();

class ChangeHub {
 public:
  // The database and the cluster must outlive it. Subscribers leave a tenth of the `connections` to
  // other clients.
  ChangeHub(Database& database, const Cluster& cluster, const HistoryOptions& options,
            std::size_t connections);

  // Counts a subscriber of this client. Errors: overloaded; those of check_health().
  Result<SharedSlots::Slot> admit(const std::string& client);
  // See RecentChanges::add(). `index` is the last entry that the subscriber does not need.
  void add(Watch& watch, std::uint64_t index);

  RecentChanges& recent() { return recent_; }
  BlockCache& blocks() { return blocks_; }
  LargeTexts& large_texts() { return large_texts_; }
  WorkLanes& lanes() { return lanes_; }
  LiveQueries& live() { return live_; }
  // For what single subscribers have read, or have yet to send.
  SubscriberMemory& sending() { return sending_; }
  // For the bodies that webhooks are sending. Nobody waits for it, because a receiver may hang.
  SubscriberMemory& posting() { return posting_; }
  // For reads of current rows, whose size is unknown until they are in memory.
  SharedSlots& row_reads() { return row_reads_; }
  std::size_t bytes() {
    return blocks_.bytes() + large_texts_.memory().used() + live_.bytes() + sending_.used() +
           posting_.used();
  }

  // Returns a retryable error if subscribers should move to another process.
  Result<void> check_health() const;
  // Wakes all subscribers, for whom check_health() then fails. Blocks until its threads have ended.
  void stop();

 private:
  using TimePoint = std::chrono::steady_clock::time_point;

  void follow(const std::stop_token& stop);
  std::optional<Result<HistoryPage>> read_page(HistoryPlace from, const std::stop_token& stop);
  void look_around(TimePoint now);
  void set_trouble(Error trouble);

  Database& database_;
  const Cluster& cluster_;
  const std::size_t most_subscribers_;
  SharedSlots slots_;
  SharedSlots row_reads_;
  SubscriberMemory sending_;
  SubscriberMemory posting_{0};
  BlockCache blocks_;
  LargeTexts large_texts_;
  RecentChanges recent_{blocks_};
  LiveQueries live_;
  WorkLanes lanes_;

  // For waking the thread.
  std::mutex mutex_;
  std::condition_variable_any wake_;
  // Null while all is well.
  std::atomic<std::shared_ptr<const Error>> trouble_;

  // These are for the thread.
  TimePoint looked_at_;
  TimePoint healthy_at_;
  // Why the last page could not be read.
  std::optional<Error> read_failure_;
  std::uint64_t accounts_version_ = 0;
  TimePoint accounts_told_at_;

  std::jthread thread_;
};

}  // namespace quorate
