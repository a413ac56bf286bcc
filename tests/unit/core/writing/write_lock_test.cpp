#include "core/writing/write_lock.hpp"

#include <doctest/doctest.h>

#include "core/commands/page_command.hpp"
#include "core/writing/former_holder.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kLockSecond = 1'000'000;

Transaction step_of(std::uint64_t id, const std::string& user,
                    std::optional<Digest> progress = {}) {
  return {.statements = {{.sql = "SELECT 1", .repetition = Repetition{.clock_ms = 1, .seed = id}}},
          .login = Login{.user = user},
          .lock = progress ? LockStep::continuation(id, *progress) : LockStep::opening(id)};
}

TransactionResult results_for(const Transaction& step) {
  return {.statements = std::vector<StatementResult>(first_number(step) + step.statements.size())};
}

// Runs the step, and returns the progress that its sender computes.
Digest run_step_at(WriteLock& lock, const Transaction& step, Digest progress, std::int64_t now_us) {
  lock.note(step, results_for(step), now_us);
  for (const Repetition& answered : answers_of(step, results_for(step)))
    progress = progress_after(progress, answered);
  return progress;
}

Transaction commit_of_pages(PageStepHead head) {
  head.action = PageAction::commit;
  head.lock = 7;
  Transaction commit = page_command({.head = head});
  commit.lock = LockStep::opening(head.lock);
  return commit;
}

TEST_CASE("a mount keeps the lock after a commit only if it asks to, and the commit succeeds") {
  WriteLock lock{CoreLimits{}};
  const Transaction keeping = commit_of_pages({.keeps_lock = true});
  lock.note(keeping, results_for(keeping), 0);
  CHECK(lock.is_holder(keeping));
  CHECK(lock.held_until_us() == 3 * kLockSecond);
  lock.note(commit_of_pages({}), results_for(keeping), 0);
  CHECK_FALSE(lock.is_held());
  lock.note(keeping, fail(ErrorCode::precondition_failed, "stale"), 0);
  CHECK_FALSE(lock.is_held());
}

TEST_CASE("a new leader waits only for a mount that has had the lock") {
  FormerHolder former{CoreLimits{}};
  former.note_term(1, 0);
  CHECK(former.goes_first(commit_of_pages({.has_held_lock = true}), false, 0));
  CHECK_FALSE(former.goes_first(commit_of_pages({}), false, 0));
  CHECK_FALSE(former.goes_first(step_of(7, "ann"), false, 0));
}

TEST_CASE("only the holder's next step keeps the lock") {
  WriteLock lock{CoreLimits{}};
  const Digest first = run_step_at(lock, step_of(7, "ann"), {}, 0);
  const Transaction next = step_of(7, "ann", first);
  CHECK(lock.may_continue(next));
  CHECK_FALSE(lock.may_continue(step_of(8, "ann", first)));
  CHECK_FALSE(lock.may_continue(step_of(7, "bob", first)));
  const Digest second = run_step_at(lock, next, first, 0);
  CHECK_FALSE(lock.may_continue(next));

  // A failure may be kept or not.
  const Transaction fails = step_of(7, "ann", second);
  const Error error{.code = ErrorCode::sql_error, .statement = 1};
  lock.note(fails, fail(error), 0);
  const Digest third = progress_after(second, answers_of(fails, error).front());
  CHECK(lock.may_continue(step_of(7, "ann", third)));
  CHECK(lock.may_continue(fails));

  const Transaction commit{.login = Login{.user = "ann"}, .lock = LockStep::continuation(7, third)};
  lock.note(commit, results_for(commit), 0);
  CHECK_FALSE(lock.is_held());
}

TEST_CASE("the lock is held while its holder continues, up to a limit") {
  WriteLock lock{CoreLimits{}};
  Digest progress = run_step_at(lock, step_of(7, "ann"), {}, 0);
  CHECK(lock.held_until_us() == kLockSecond);
  progress = run_step_at(lock, step_of(7, "ann", progress), progress, 900'000);
  CHECK(lock.held_until_us() == 1'900'000);
  run_step_at(lock, step_of(7, "ann", progress), progress, 2'900'000);
  CHECK(lock.held_until_us() == 3 * kLockSecond);
  CHECK_FALSE(lock.is_overdue(2'999'999));
  CHECK(lock.is_overdue(3 * kLockSecond));
  CHECK_FALSE(lock.is_expired(599 * kLockSecond));
  CHECK(lock.is_expired(601 * kLockSecond));
  CHECK_FALSE(lock.set_aside(3 * kLockSecond));
}

TEST_CASE("others wait less and less for a user who abandons the lock") {
  WriteLock lock{CoreLimits{}};
  std::int64_t now_us = 0;
  for (const std::int64_t wait_us : {1'000'000, 500'000, 250'000, 125'000, 125'000}) {
    run_step_at(lock, step_of(7, "ann"), {}, now_us);
    CHECK(lock.held_until_us() == now_us + wait_us);
    CHECK(lock.set_aside(now_us += wait_us));
  }
  CHECK(lock.is_of_silent_user(step_of(9, "ann")));
  CHECK_FALSE(lock.is_of_silent_user(step_of(9, "bob")));
  run_step_at(lock, step_of(9, "bob"), {}, now_us);
  CHECK(lock.held_until_us() == now_us + kLockSecond);
}

}  // namespace
}  // namespace quorate
