// The one thread on which the hubs of all databases with subscribers follow their histories. It
// tells a hub when its database has moved, and watches whether the process is
// still part of its cluster. It does not know hubs that rest. Thread-safe.
#pragma once

#include <atomic>
#include <chrono>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "core/coordinator/cluster.hpp"
#include "core/coordinator/database_directory.hpp"
#include "core/runtime/thread_executor.hpp"

namespace quorate {

class BlockStore;
class ChangeHub;

// Longer than an election, or the moment for which a restore closes the node.
inline constexpr std::chrono::milliseconds kTroublePatience{5'000};

// The error that ends subscribers when the process stops.
Error server_is_stopping();
// The error that ends subscribers when `cause` has lasted for kTroublePatience.
Error lasting_trouble(const Error& cause);

class TailThread {
 public:
  // The arguments must last until stop(). The directory may be null.
  TailThread(const Cluster& cluster, DatabaseDirectory* directory, BlockStore& blocks);
  ~TailThread() { stop(); }

  // Keeps the hub, and has it follow its database, until it rests.
  void add(const std::shared_ptr<ChangeHub>& hub);
  // Returns a retryable error if subscribers should move to another process.
  Result<void> check_health() const;
  // Wakes all subscribers, for whom check_health() then fails. Blocks until the thread has ended.
  void stop();

  // Responses may arrive after this object is gone. The executor has stopped by then.
  const std::shared_ptr<ThreadExecutor>& executor() const { return executor_; }

  // The others are for the thread itself.

  // Runs the task once few enough pages are being read. end_read() must follow.
  void begin_read(Task read);
  void end_read();
  // Forgets the hub, if it rests.
  void release(ChangeHub& hub);

 private:
  using TimePoint = std::chrono::steady_clock::time_point;

  void listen(bool must_listen);
  void notice(DatabaseId database);
  void look_at(TimePoint time);
  void look_around();
  bool judge_health(TimePoint now);
  bool have_accounts_changed(TimePoint now);
  std::vector<std::shared_ptr<ChangeHub>> hubs() const;

  const Cluster& cluster_;
  DatabaseDirectory* const directory_;
  BlockStore& blocks_;
  const std::shared_ptr<ThreadExecutor> executor_ =
      std::make_shared<ThreadExecutor>("changes-tail");
  // Null while all is well.
  std::atomic<std::shared_ptr<const Error>> trouble_;

  mutable std::mutex mutex_;
  // Guarded by mutex_. The webhooks of a database may have another hub than its clients.
  std::multimap<DatabaseId, std::shared_ptr<ChangeHub>> hubs_;

  // These are for the thread.
  bool is_listening_ = false;
  std::size_t reads_ = 0;
  // At most one for each hub.
  std::deque<Task> waiting_reads_;
  TimePoint next_look_ = TimePoint::max();
  TimePoint swept_at_;
  // The last time at which the process was ready, or nobody asked.
  TimePoint healthy_at_ = std::chrono::steady_clock::now();
  std::uint64_t accounts_version_ = 0;
  TimePoint accounts_told_at_;
};

}  // namespace quorate
