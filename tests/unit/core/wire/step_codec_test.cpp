// Tests that steps have the bytes of release 1.0.
#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <variant>

#include "base/util/error_reason.hpp"
#include "core/data/write_lock_steps.hpp"
#include "core/wire/transaction_codec.hpp"
#include "core/wire/wire_codec.hpp"

namespace quorate {
namespace {

constexpr std::uint8_t kStepFormatOfRelease10 = 22;
constexpr Digest kStepProgress{.high = 5, .low = 6};

// Returns a little-endian integer of this width.
std::string step_integer(char value, std::size_t bytes) {
  return value + std::string(bytes - 1, '\0');
}

// A statement without parameters and without expect_rows.
std::string released_statement(const std::string& sql, char flags) {
  return step_integer(static_cast<char>(sql.size()), 4) + sql + std::string(4 + 4 + 1 + 8, '\0') +
         flags;
}

// The flags say that it is a repetition with an answer. Its clock and seed are 0.
std::string released_continuation() {
  return step_integer(2, 4) + released_statement("SELECT 'continued'", 12) + std::string(16, '\0') +
         step_integer(5, 8) + step_integer(6, 8) + released_statement("SELECT 1", 0);
}

// A transaction with the id "t" and the lock 7.
std::string released_step(const std::string& statements) {
  return step_integer(1, 4) + "t" + statements + std::string(6, '\0') + step_integer(7, 8) +
         std::string(2 + 4 + 1, '\0');
}

std::string call_with_step(Transaction step) {
  step.id = "t";
  return encode({.from = "n1", .to = "n2", .body = Call{.body = WriteCall{.transaction = step}}},
                kStepFormatOfRelease10);
}

Transaction step_in_call(const std::string& bytes) {
  const Result<Message> message = decode_message(bytes);
  REQUIRE(message.has_value());
  return std::get<WriteCall>(std::get<Call>(message->body).body).transaction;
}

Transaction selecting_step(LockStep lock) {
  return {.statements = {{.sql = "SELECT 1"}}, .lock = lock};
}

TEST_CASE("each kind of step is written and read as by release 1.0") {
  const auto check = [](const Transaction& step, const std::string& statements) {
    const std::string bytes = call_with_step(step);
    CHECK(bytes.contains(released_step(statements)));
    const Transaction read = step_in_call(bytes);
    CHECK(read.lock == step.lock);
    CHECK(read.statements.size() == step.statements.size());
    CHECK(call_with_step(read) == bytes);
  };
  check(selecting_step(LockStep::opening(7)),
        step_integer(1, 4) + released_statement("SELECT 1", 0));
  check(selecting_step(LockStep::continuation(7, kStepProgress)), released_continuation());
  check({.lock = LockStep::release(7)}, step_integer(0, 4));
}

TEST_CASE("a commit without new statements is not read as a release") {
  const Transaction commit{.lock = LockStep::continuation(7, kStepProgress)};
  const Transaction read = step_in_call(call_with_step(commit));
  CHECK(read.lock == commit.lock);
  CHECK(read.statements.empty());
}

TEST_CASE("a client's statement with the text of a continuation stays a statement") {
  const Transaction step{
      .statements = {{.sql = "SELECT 'continued'",
                      .repetition = Repetition{.clock_ms = 1, .answer = kStepProgress}}},
      .lock = LockStep::opening(7)};
  const Transaction read = step_in_call(call_with_step(step));
  CHECK(read.lock == step.lock);
  CHECK(read.statements.size() == 1);
}

TEST_CASE("the digest of a commit is computed from the bytes of release 1.0") {
  // Also if it takes no lock.
  Encoder out;
  put_statements(out, selecting_step(LockStep::continuation(0, kStepProgress)));
  CHECK(out.take() == released_continuation());
}

TEST_CASE("clients see no reason for a refused continuation") {
  CHECK(to_string(ErrorReason::lock_lost).empty());
  CHECK(to_string(ErrorReason::transaction_not_open).empty());
  CHECK(error_reason_named("") == ErrorReason::none);
}

}  // namespace
}  // namespace quorate
