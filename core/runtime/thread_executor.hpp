// The production Executor: one or more threads that share a queue.
//
// It takes tens of microseconds to wake a sleeping thread. A thread that has nothing else to do can
// avoid this by lending itself: while a ThreadLoan exists, an idle executor that borrows threads
// and gets a task from this thread is not woken, and the loan runs the task when it ends. Tasks
// still run one at a time and in order, and never inside post(), so the poster holds no lock. The
// borrower does nothing until the loan ends, so a loan should span the post() and nothing slow.
//
// On a quiet server, a client hardly ever waits for a thread to wake up: the one that has read the
// request runs the SQL and writes the log, and the one that hears of the majority responds.
#pragma once

#include <array>
#include <atomic>
#include <condition_variable>
#include <deque>
#include <limits>
#include <memory>
#include <mutex>
#include <optional>
#include <queue>
#include <string>
#include <thread>
#include <vector>

#include "core/runtime/process_executor.hpp"

namespace quorate {

class ThreadLoan;

class ThreadExecutor final : public ProcessExecutor {
 public:
  // Which of its tasks may run on a thread that lends itself: none, those of post_brief(), or all.
  // Borrowing requires an executor with a single thread.
  enum class Borrows { nothing, brief, all };

  // `name` (at most 15 characters) is shown for the threads by tools such as top.
  explicit ThreadExecutor(const std::string& name, std::size_t threads = 1,
                          Borrows borrows = Borrows::nothing);
  // Calls stop().
  ~ThreadExecutor() override;

  void post(Task task) override { add(std::move(task), borrows_ == Borrows::all); }
  void post_brief(Task task) override { add(std::move(task), borrows_ != Borrows::nothing); }
  void post_at(std::int64_t when_us, Task task) override;

  // Finishes the running tasks, drops the waiting ones, and joins the threads. Must not be called
  // from one of its own tasks, or with a loan on the calling thread. Idempotent.
  void stop();

 private:
  friend class ThreadLoan;

  static constexpr std::int64_t kForever = std::numeric_limits<std::int64_t>::max();

  struct Timer {
    std::int64_t when_us;
    std::uint64_t sequence;
    std::shared_ptr<Task> task;
    bool operator>(const Timer& other) const {
      return std::tie(when_us, sequence) > std::tie(other.when_us, other.sequence);
    }
  };

  struct Posted {
    Task task;
    // The thread that may run it on loan although it is not the executor's, if any.
    std::thread::id lender;
  };

  void add(Task task, bool may_borrow);
  void run();
  // Runs up to `most` tasks on the calling thread, and returns how many.
  int run_on_loan(const ThreadLoan& loan, int most);
  // Returns false if no task is due.
  bool take(Task& task);
  // Leaves out timers.
  bool take_posted(Task& task);
  // Returns false if the next task is one for the executor's own thread.
  bool take_on_loan(Task& task);
  // Returns false once stopped.
  bool next(std::unique_lock<std::mutex>& lock, Task& task);
  bool has_tasks();
  bool has_earlier_timer() const;

  const Borrows borrows_;
  // Guards all members below except threads_.
  std::mutex mutex_;
  // Shared with a lender, who may still be notifying when stop() has returned.
  const std::shared_ptr<std::condition_variable> wake_ =
      std::make_shared<std::condition_variable>();
  std::deque<Posted> tasks_;
  std::priority_queue<Timer, std::vector<Timer>, std::greater<>> timers_;
  std::uint64_t timer_sequence_ = 0;
  std::size_t waiting_ = 0;
  // Wake-up time of the only thread, while it waits.
  std::int64_t sleeps_until_us_ = kForever;
  // Another thread is running the tasks.
  bool on_loan_ = false;
  bool stopped_ = false;

  std::vector<std::thread> threads_;
};

// Lends the thread that creates it to at most one executor of each kind, so that the nodes of a
// process write their logs side by side. The thread is given back as soon as it is wanted: when
// `wanted_back` is set, or when it belongs to an executor that has a task of its own. What runs on
// a loan can use it too: another loan on the same thread does nothing.
class ThreadLoan {
 public:
  explicit ThreadLoan(const std::atomic<bool>* wanted_back = nullptr);
  ~ThreadLoan();
  ThreadLoan(const ThreadLoan&) = delete;

  // Leaves a task to the loan on the calling thread, which runs it last. Returns false, and does
  // not touch the task, if there is no loan or it has such a task already.
  static bool leave(Task& task);

 private:
  friend class ThreadExecutor;
  struct Borrower {
    ThreadExecutor* executor = nullptr;
    bool waits = false;
  };

  bool is_wanted_back() const;
  // Returns true if the loan on the calling thread will run a task of `executor`.
  static bool give_to(ThreadExecutor& executor);

  const std::atomic<bool>* const wanted_back_;
  // The one that borrows for all its tasks, and the one for brief ones.
  std::array<Borrower, 2> borrowers_;
  int left_;
  Task last_;
};

// Surrounds a piece of work that others wait for, such as that on a connection's strand. A loan
// that is begun within it runs its tasks after it: they may take long, and if a disk hangs, for
// ever.
class LoanAfterwards {
 public:
  LoanAfterwards();
  ~LoanAfterwards();
  LoanAfterwards(const LoanAfterwards&) = delete;

  // Begins the loan of the calling thread. Does nothing outside of such work, and if there is one
  // already.
  static void begin(std::shared_ptr<const std::atomic<bool>> wanted_back);

 private:
  LoanAfterwards* const outer_;
  std::shared_ptr<const std::atomic<bool>> wanted_back_;
  std::optional<ThreadLoan> loan_;
};

}  // namespace quorate
