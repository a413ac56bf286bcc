#include "core/runtime/thread_executor.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <chrono>
#include <future>
#include <string>
#include <thread>
#include <vector>

namespace quorate {
namespace {

using Borrows = ThreadExecutor::Borrows;
constexpr std::chrono::seconds kTimeout{20};

// Returns the thread that runs a task posted now.
std::thread::id runner_of(ThreadExecutor& executor) {
  std::promise<std::thread::id> ran;
  executor.post([&] { ran.set_value(std::this_thread::get_id()); });
  return ran.get_future().get();
}

// Waits until the executor's thread sleeps. Only then is it idle and able to borrow a thread.
void wait_until_idle(ThreadExecutor& executor) {
  const auto deadline = std::chrono::steady_clock::now() + kTimeout;
  std::thread::id runner;
  while (runner != std::this_thread::get_id() && std::chrono::steady_clock::now() < deadline) {
    std::promise<void> ran;
    {
      const ThreadLoan loan;
      executor.post_brief([&] {
        runner = std::this_thread::get_id();
        ran.set_value();
      });
    }
    ran.get_future().wait();
  }
  REQUIRE(runner == std::this_thread::get_id());
}

TEST_CASE(
    "an idle executor runs its tasks on a thread that lends itself, when the loan ends and in "
    "order") {
  ThreadExecutor executor("borrower", 1, Borrows::all);
  wait_until_idle(executor);
  std::vector<int> ran;
  {
    const ThreadLoan loan;
    executor.post([&] {
      ran.push_back(1);
      executor.post([&] { ran.push_back(3); });
    });
    executor.post([&] { ran.push_back(2); });
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    CHECK(ran.empty());
  }
  CHECK(ran == std::vector{1, 2, 3});
  CHECK(runner_of(executor) != std::this_thread::get_id());
}

TEST_CASE("an executor that borrows no threads is not run by others") {
  ThreadExecutor executor("alone");
  const std::thread::id own = runner_of(executor);
  for (int i = 0; i < 20; ++i) {
    const ThreadLoan loan;
    CHECK(runner_of(executor) == own);
  }
}

TEST_CASE(
    "what runs on a loan lends nothing: two nodes of a process write their logs side by side") {
  ThreadExecutor first("first", 1, Borrows::all);
  ThreadExecutor second("second", 1, Borrows::all);
  wait_until_idle(first);
  wait_until_idle(second);
  std::promise<std::thread::id> ran;
  {
    const ThreadLoan loan;
    first.post([&] { second.post([&] { ran.set_value(std::this_thread::get_id()); }); });
  }
  CHECK(ran.get_future().get() != std::this_thread::get_id());
}

TEST_CASE("an executor that borrows for brief tasks leaves all others to its own thread") {
  ThreadExecutor executor("borrower", 1, Borrows::brief);
  const std::thread::id own = runner_of(executor);
  wait_until_idle(executor);
  std::thread::id brief;
  std::promise<std::thread::id> other;
  {
    const ThreadLoan loan;
    executor.post_brief([&] {
      brief = std::this_thread::get_id();
      executor.post([&] { other.set_value(std::this_thread::get_id()); });
    });
  }
  CHECK(brief == std::this_thread::get_id());
  CHECK(other.get_future().get() == own);
  const ThreadLoan loan;
  CHECK(runner_of(executor) == own);
}

TEST_CASE("a loan runs all brief tasks that its thread has posted, and none of another thread") {
  ThreadExecutor executor("borrower", 1, Borrows::brief);
  const std::thread::id own = runner_of(executor);
  wait_until_idle(executor);
  std::promise<std::thread::id> second;
  std::promise<std::thread::id> foreign;
  {
    const ThreadLoan loan;
    executor.post_brief([] {});
    executor.post_brief([&] { second.set_value(std::this_thread::get_id()); });
    const std::jthread other(
        [&] { executor.post_brief([&] { foreign.set_value(std::this_thread::get_id()); }); });
  }
  CHECK(second.get_future().get() == std::this_thread::get_id());
  CHECK(foreign.get_future().get() == own);
}

TEST_CASE("a loan can serve a writer and its log by turns, and then one task of others") {
  ThreadExecutor writer("writer", 1, Borrows::brief);
  ThreadExecutor log("log", 1, Borrows::all);
  wait_until_idle(writer);
  wait_until_idle(log);
  std::vector<std::string> ran;
  Task last = [&] { ran.emplace_back("respond"); };
  CHECK_FALSE(ThreadLoan::leave(last));
  {
    const ThreadLoan loan;
    CHECK(ThreadLoan::leave(last));
    Task one_too_many = [&] { ran.emplace_back("one too many"); };
    CHECK_FALSE(ThreadLoan::leave(one_too_many));
    writer.post_brief([&] {
      ran.emplace_back("prepare");
      const ThreadLoan does_nothing;
      log.post([&] {
        ran.emplace_back("log");
        writer.post_brief([&] { ran.emplace_back("commit"); });
      });
    });
  }
  CHECK(ran == std::vector<std::string>{"prepare", "log", "commit", "respond"});
}

TEST_CASE(
    "a lender is wanted back by its own tasks: the rest of the borrower's runs on its own thread") {
  ThreadExecutor lender("lender");
  ThreadExecutor borrower("borrower", 1, Borrows::all);
  wait_until_idle(borrower);
  const std::thread::id lenders = runner_of(lender);
  std::promise<std::thread::id> own_task;
  std::promise<std::thread::id> first;
  std::promise<std::thread::id> last;
  lender.post([&] {
    const ThreadLoan loan;
    borrower.post([&] {
      first.set_value(std::this_thread::get_id());
      lender.post([&] { own_task.set_value(std::this_thread::get_id()); });
      borrower.post([&] { last.set_value(std::this_thread::get_id()); });
    });
  });
  CHECK(first.get_future().get() == lenders);
  CHECK(own_task.get_future().get() == lenders);
  CHECK(last.get_future().get() != lenders);
}

TEST_CASE("a lender can say that it is wanted back") {
  ThreadExecutor borrower("borrower", 1, Borrows::all);
  wait_until_idle(borrower);
  std::atomic<bool> wanted_back = false;
  std::thread::id first;
  std::promise<std::thread::id> second;
  {
    const ThreadLoan loan(&wanted_back);
    borrower.post([&] {
      first = std::this_thread::get_id();
      wanted_back = true;
    });
    borrower.post([&] { second.set_value(std::this_thread::get_id()); });
  }
  CHECK(first == std::this_thread::get_id());
  CHECK(second.get_future().get() != std::this_thread::get_id());
}

TEST_CASE("what is left for afterwards runs once the work is done, on the same thread") {
  ThreadExecutor borrower("borrower", 1, Borrows::brief);
  wait_until_idle(borrower);
  std::atomic<bool> is_working = true;
  std::thread::id during;
  std::thread::id after;
  {
    const LoanAfterwards work;
    LoanAfterwards::begin(nullptr);
    borrower.post_brief([&] { (is_working ? during : after) = std::this_thread::get_id(); });
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    is_working = false;
  }
  CHECK(during == std::thread::id());
  CHECK(after == std::this_thread::get_id());
}

TEST_CASE("a timer that is set or due during a loan fires after it") {
  ThreadExecutor executor("borrower", 1, Borrows::all);
  std::promise<void> early;
  std::promise<void> set_on_loan;
  wait_until_idle(executor);
  executor.post_at(executor.now_us() + 10'000, [&] { early.set_value(); });
  wait_until_idle(executor);
  {
    const ThreadLoan loan;
    executor.post([&] {
      executor.post_at(executor.now_us() + 1'000, [&] { set_on_loan.set_value(); });
      std::this_thread::sleep_for(std::chrono::milliseconds(30));
    });
  }
  CHECK(early.get_future().wait_for(kTimeout) == std::future_status::ready);
  CHECK(set_on_loan.get_future().wait_for(kTimeout) == std::future_status::ready);
}

TEST_CASE("stop waits for a task on loan, and drops the rest") {
  ThreadExecutor executor("borrower", 1, Borrows::all);
  wait_until_idle(executor);
  std::promise<void> begun;
  std::atomic<bool> finished = false;
  std::atomic<bool> dropped_ran = false;
  std::thread lending([&] {
    const ThreadLoan loan;
    executor.post([&] {
      begun.set_value();
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
      finished = true;
    });
    executor.post([&] { dropped_ran = true; });
  });
  begun.get_future().wait();
  executor.stop();
  CHECK(finished);
  CHECK_FALSE(dropped_ran);
  lending.join();
}

TEST_CASE("tasks run one at a time and each once, whoever lends") {
  constexpr int kThreads = 4;
  constexpr int kTasks = 5'000;
  ThreadExecutor executor("borrower", 1, Borrows::all);
  ThreadExecutor lender("lender");
  // Not atomic, so that ThreadSanitizer reports a data race if two tasks run at once.
  int count = 0;
  std::promise<void> all;
  const auto task = [&] {
    if (++count == kThreads * kTasks) all.set_value();
  };
  std::vector<std::thread> threads;
  for (int number = 0; number < kThreads; ++number) {
    threads.emplace_back([&, number] {
      for (int i = 0; i < kTasks; ++i) {
        if (number == 0) {
          lender.post([&] {
            const ThreadLoan loan;
            executor.post(task);
          });
        } else if (number == 1) {
          executor.post_at(executor.now_us(), task);
        } else {
          const ThreadLoan loan;
          executor.post(task);
        }
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  REQUIRE(all.get_future().wait_for(kTimeout) == std::future_status::ready);
  std::promise<int> seen;
  executor.post([&] { seen.set_value(count); });
  CHECK(seen.get_future().get() == kThreads * kTasks);
}

}  // namespace
}  // namespace quorate
