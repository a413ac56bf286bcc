// What the subscribers of a process share. While there are any, its thread follows the history of a
// node of this process, tells RecentChanges and LiveQueries what is new, and watches whether that
// node is still part of its cluster. Thread-safe.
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
#include "core/coordinator/database.hpp"
#include "server/access/shared_slots.hpp"
#include "server/changes/live_queries.hpp"
#include "server/changes/recent_changes.hpp"
#include "server/changes/subscriber_memory.hpp"

namespace quorate {

class ChangeHub {
 public:
  // The database must outlive it. Subscribers leave a tenth of the `connections` to other clients.
  ChangeHub(Database& database, const HistoryOptions& options, std::size_t connections);

  // Counts a subscriber of this client. Error: overloaded.
  Result<SharedSlots::Slot> admit(const std::string& client);
  // See RecentChanges::add(). `index` is the last entry that the subscriber does not need.
  void add(Watch& watch, std::uint64_t index);

  RecentChanges& recent() { return recent_; }
  LiveQueries& live() { return live_; }
  // For what single subscribers have read, or have yet to send.
  SubscriberMemory& sending() { return sending_; }

  // Returns a retryable error if subscribers should move to another process.
  Result<void> check_health() const;
  // Wakes all subscribers, for whom check_health() then fails. Blocks until its threads have ended.
  void stop();

 private:
  using TimePoint = std::chrono::steady_clock::time_point;

  void follow(const std::stop_token& stop);
  std::optional<Result<HistoryPage>> read_page(HistoryPlace from, const std::stop_token& stop);
  void pause(std::chrono::milliseconds time, const std::stop_token& stop);
  void look_around(TimePoint now);
  void set_trouble(std::optional<Error> trouble);

  Database& database_;
  const std::size_t most_subscribers_;
  SharedSlots slots_;
  SubscriberMemory sending_;
  RecentChanges recent_;
  LiveQueries live_;

  mutable std::mutex mutex_;
  std::condition_variable_any wake_;
  // Guarded by mutex_.
  std::optional<Error> trouble_;
  std::atomic<bool> has_trouble_ = false;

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
