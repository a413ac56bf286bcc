#include "core/runtime/thread_executor.hpp"

#include <pthread.h>

#include <algorithm>
#include <memory>
#include <tuple>
#include <utility>

namespace quorate {

namespace {

// Maximum number of tasks per loan, so that a thread that reads from peers soon gets back to it.
constexpr int kMaxOnLoan = 16;
// A thread that finds its tasks on loan looks again by itself. Otherwise the lender would have to
// wake it for its next timer, just when a client waits for the response.
constexpr std::int64_t kLookAgainUs = 1'000;

thread_local ThreadLoan* loan_of_this_thread = nullptr;
thread_local LoanAfterwards* work_of_this_thread = nullptr;
thread_local ThreadExecutor* executor_of_this_thread = nullptr;

}  // namespace

ThreadExecutor::ThreadExecutor(const std::string& name, std::size_t threads, Borrows borrows)
    : borrows_(borrows) {
  for (std::size_t i = 0; i < threads; ++i) {
    threads_.emplace_back([this] { run(); });
    pthread_setname_np(threads_.back().native_handle(), name.substr(0, 15).c_str());
  }
}

ThreadExecutor::~ThreadExecutor() {
  stop();
}

void ThreadExecutor::add(Task task, bool may_borrow) {
  {
    const std::lock_guard lock(mutex_);
    if (stopped_) return;
    tasks_.push_back({.task = std::move(task),
                      .lender = may_borrow ? std::this_thread::get_id() : std::thread::id()});
    // A busy thread looks at the queue again before it waits.
    if (waiting_ == 0 || on_loan_) return;
    // The one that borrows for brief tasks only may have others before this one, for which its own
    // thread is about to wake.
    const bool is_next = borrows_ == Borrows::all || tasks_.size() == 1;
    if (may_borrow && is_next && ThreadLoan::give_to(*this)) {
      on_loan_ = true;
      return;
    }
  }
  wake_->notify_one();
}

void ThreadExecutor::post_at(std::int64_t when_us, Task task) {
  {
    const std::lock_guard lock(mutex_);
    if (stopped_) return;
    timers_.push({when_us, timer_sequence_++, std::make_shared<Task>(std::move(task))});
    if (on_loan_ || !has_earlier_timer()) return;
  }
  wake_->notify_one();
}

void ThreadExecutor::stop() {
  {
    std::unique_lock lock(mutex_);
    stopped_ = true;
    wake_->notify_all();
    wake_->wait(lock, [this] { return !on_loan_; });
  }
  for (std::thread& thread : threads_) {
    if (thread.joinable()) thread.join();
  }
  // Destroying a dropped task may post another one, so this happens outside the lock.
  std::deque<Posted> dropped;
  decltype(timers_) dropped_timers;
  {
    const std::lock_guard lock(mutex_);
    dropped.swap(tasks_);
    dropped_timers.swap(timers_);
  }
}

void ThreadExecutor::run() {
  executor_of_this_thread = this;
  std::unique_lock lock(mutex_);
  Task task;
  while (next(lock, task)) {
    lock.unlock();
    task();
    task = nullptr;
    lock.lock();
  }
}

int ThreadExecutor::run_on_loan(const ThreadLoan& loan, int most) {
  std::unique_lock lock(mutex_);
  Task task;
  int ran = 0;
  while (ran < most && !stopped_ && take_on_loan(task)) {
    ++ran;
    lock.unlock();
    task();
    task = nullptr;
    const bool is_wanted_back = loan.is_wanted_back();
    lock.lock();
    if (is_wanted_back) break;
  }
  on_loan_ = false;
  if (!stopped_ && tasks_.empty() && !has_earlier_timer()) return ran;
  // A thread that is woken while the lock is held goes straight back to sleep.
  const auto wake = wake_;
  lock.unlock();
  wake->notify_all();
  return ran;
}

bool ThreadExecutor::take(Task& task) {
  if (!timers_.empty() && timers_.top().when_us <= now_us()) {
    task = std::move(*timers_.top().task);
    timers_.pop();
    return true;
  }
  return take_posted(task);
}

bool ThreadExecutor::take_posted(Task& task) {
  if (tasks_.empty()) return false;
  task = std::move(tasks_.front().task);
  tasks_.pop_front();
  return true;
}

bool ThreadExecutor::take_on_loan(Task& task) {
  if (borrows_ == Borrows::all) return take(task);
  // What is brief for an HTTP thread may be too long for the one that reads from peers.
  return !tasks_.empty() && tasks_.front().lender == std::this_thread::get_id() &&
         take_posted(task);
}

bool ThreadExecutor::next(std::unique_lock<std::mutex>& lock, Task& task) {
  while (!stopped_) {
    if (!on_loan_ && take(task)) return true;
    ++waiting_;
    sleeps_until_us_ = timers_.empty() ? kForever : timers_.top().when_us;
    if (on_loan_) sleeps_until_us_ = std::max(sleeps_until_us_, now_us() + kLookAgainUs);
    if (sleeps_until_us_ == kForever) {
      wake_->wait(lock);
    } else {
      wake_->wait_until(lock, deadline_at(sleeps_until_us_));
    }
    --waiting_;
  }
  return false;
}

bool ThreadExecutor::has_tasks() {
  const std::lock_guard lock(mutex_);
  return !tasks_.empty();
}

// Returns true if the next timer is due before the sleeping thread wakes up. With several threads
// their wake-up times are not known, so any timer counts.
bool ThreadExecutor::has_earlier_timer() const {
  if (waiting_ == 0 || timers_.empty()) return false;
  return threads_.size() > 1 || timers_.top().when_us < sleeps_until_us_;
}

ThreadLoan::ThreadLoan(const std::atomic<bool>* wanted_back)
    : wanted_back_(wanted_back), left_(kMaxOnLoan) {
  if (loan_of_this_thread == nullptr) loan_of_this_thread = this;
}

ThreadLoan::~ThreadLoan() {
  if (loan_of_this_thread != this) return;
  const auto waits = [](const Borrower& borrower) { return borrower.waits; };
  for (auto next = borrowers_.begin();
       (next = std::ranges::find_if(borrowers_, waits)) != borrowers_.end();) {
    next->waits = false;
    // An executor's thread runs one task even if it has others. Under load, it nearly always has.
    const bool may_run = wanted_back_ == nullptr || !*wanted_back_;
    left_ -= next->executor->run_on_loan(*this, may_run ? left_ : 0);
  }
  loan_of_this_thread = nullptr;
  if (last_) last_();
}

bool ThreadLoan::is_wanted_back() const {
  ThreadExecutor* const lender = executor_of_this_thread;
  return (wanted_back_ != nullptr && *wanted_back_) || (lender != nullptr && lender->has_tasks());
}

bool ThreadLoan::give_to(ThreadExecutor& executor) {
  ThreadLoan* const loan = loan_of_this_thread;
  if (loan == nullptr || loan->left_ <= 0) return false;
  Borrower& place = loan->borrowers_[executor.borrows_ == ThreadExecutor::Borrows::all ? 0 : 1];
  if (place.executor != nullptr && place.executor != &executor) return false;
  place = {.executor = &executor, .waits = true};
  return true;
}

bool ThreadLoan::leave(Task& task) {
  ThreadLoan* const loan = loan_of_this_thread;
  if (loan == nullptr || loan->last_) return false;
  loan->last_ = std::move(task);
  return true;
}

LoanAfterwards::LoanAfterwards() : outer_(std::exchange(work_of_this_thread, this)) {}

LoanAfterwards::~LoanAfterwards() {
  work_of_this_thread = outer_;
  loan_.reset();
}

void LoanAfterwards::begin(std::shared_ptr<const std::atomic<bool>> wanted_back) {
  LoanAfterwards* const work = work_of_this_thread;
  if (work == nullptr || work->loan_) return;
  work->wanted_back_ = std::move(wanted_back);
  work->loan_.emplace(work->wanted_back_.get());
}

}  // namespace quorate
