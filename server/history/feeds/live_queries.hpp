// Runs the live queries of a process again after their database has moved, and wakes their
// subscribers if a result differs. Subscribers with the same database and definition share one
// query.
//
// Queries take turns in three lanes, by how long they take. A lane runs one query at a time and
// then rests in proportion to that time. So all lanes together take less than one core, and slow
// queries do not delay quick ones. A query that is due is never dropped, so the last state always
// arrives.
//
// Thread-safe. It has a thread of its own.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <unordered_set>

#include "core/coordinator/database.hpp"
#include "core/runtime/thread_executor.hpp"
#include "server/history/feeds/live_result.hpp"

namespace quorate {

class WakeSignal;

class LiveQueries {
 public:
  using Duration = std::chrono::steady_clock::duration;
  struct Shared;
  // One database, and how far it has moved.
  struct Source;
  struct State {
    // Null until the first run is offered.
    Result<std::shared_ptr<const LiveResult>> result = {};
    // The result is known to hold at this index.
    std::uint64_t index = 0;
  };

  explicit LiveQueries(std::size_t memory_bytes) : memory_(memory_bytes) {}
  ~LiveQueries() { stop(); }

  static std::shared_ptr<Source> make_source(std::shared_ptr<Database> database);
  // The signal is woken whenever the result changes, until leave().
  std::shared_ptr<Shared> join(const std::shared_ptr<Source>& source, LiveDefinition definition,
                               std::shared_ptr<WakeSignal> signal);
  void leave(const std::shared_ptr<Shared>& query, const std::shared_ptr<WakeSignal>& signal);
  static const LiveDefinition& definition_of(const Shared& query);
  // A query only runs here once it has a result. After an error, it has no more.
  State state_of(const Shared& query) const;
  // Takes the response to a run that a subscriber has made, unless there is a later one. Errors:
  // those of make_live_result(); overloaded, if there is no memory for another query.
  Result<void> offer(const std::shared_ptr<Shared>& query, const QueryResponse& response,
                     Duration took);

  // The node has applied this entry of the database.
  void advance(const std::shared_ptr<Source>& source, std::uint64_t index);
  // Blocks until the thread has ended.
  void stop();

  std::size_t count() const { return count_; }
  std::size_t bytes() const { return memory_.used(); }
  std::uint64_t runs() const { return runs_; }
  // Subscribers that do not read keep former results alive.
  bool is_memory_short() const { return memory_.used() > memory_.limit() / 2; }

 private:
  using TimePoint = std::chrono::steady_clock::time_point;
  using Key = std::pair<const Source*, Digest>;
  struct Lane {
    // By the earliest time at which they may run.
    std::multimap<TimePoint, std::shared_ptr<Shared>> due;
    TimePoint free_at;
    // The query that holds the lane.
    const Shared* running = nullptr;
  };

  void enqueue_outdated(Source& source);
  void look();
  TimePoint start_due(TimePoint now);
  void start(const std::shared_ptr<Shared>& query, std::size_t lane);
  void finish(const std::shared_ptr<Shared>& query, std::size_t lane, TimePoint began,
              const Result<QueryResponse>& response);
  void set_result(Shared& query, Result<std::shared_ptr<const LiveResult>> result);
  void enqueue(const std::shared_ptr<Shared>& query);

  SubscriberMemory memory_;
  // Responses may arrive after the LiveQueries are gone. It has stopped by then.
  const std::shared_ptr<ThreadExecutor> thread_ = std::make_shared<ThreadExecutor>("live-queries");
  // For the thread: when it will look next.
  TimePoint look_at_ = TimePoint::max();
  std::atomic<std::size_t> count_ = 0;
  std::atomic<std::uint64_t> runs_ = 0;

  mutable std::mutex mutex_;
  // All that follows is guarded by mutex_.
  std::map<Key, std::shared_ptr<Shared>> queries_;
  std::array<Lane, 3> lanes_;
  std::unordered_set<std::shared_ptr<Shared>> running_;
};

}  // namespace quorate
