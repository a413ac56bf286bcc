// Tests that a statement which ends SQLite's whole transaction affects only its own client
// transaction.
#include <chrono>
#include <thread>

#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

using std::chrono::milliseconds;

// Ample for the good transactions, also with a sanitizer.
constexpr milliseconds kStatementTime{150};

constexpr const char* kEndless =
    "INSERT INTO t SELECT i, i FROM (WITH RECURSIVE n(i) AS (SELECT 100 UNION ALL SELECT i + 1 "
    "FROM n) "
    "SELECT i FROM n)";

void fill(TestEngine& engine) {
  engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "INSERT INTO t VALUES (1, 1)",
                "CREATE TRIGGER tr BEFORE INSERT ON t WHEN new.v = 'end' BEGIN SELECT "
                "RAISE(ROLLBACK, 'ended'); END"});
}

// Checks that a batch with `bad` between good transactions has the same result as without `bad`.
void check_contained(const Statement& bad, ErrorCode code, const PrepareLimits& limits = {}) {
  TestEngine engine("sqlite", "n1");
  TestEngine without("sqlite", "n2");
  fill(engine);
  fill(without);
  const Transaction first = transaction({statement("INSERT INTO t VALUES (2, 2)")});
  const Transaction offender = transaction({statement("INSERT INTO t VALUES (50, 1)"), bad});
  const Transaction last = transaction({statement("INSERT INTO t VALUES (3, 3)")});
  const Transaction plain = transaction({statement("INSERT INTO t VALUES (1, 1)")});
  PreparedBatch prepared =
      expect_value(prepare_batch(*engine, {first, plain, offender, last, offender}, limits));
  const BatchOutcome outcome = prepared.outcome();
  REQUIRE(outcome.transactions.size() == 5);
  CHECK(outcome.transactions[0].has_value());
  CHECK(outcome.transactions[1].error().code == ErrorCode::constraint_failed);
  CHECK(outcome.transactions[3].has_value());
  for (const std::size_t i : {2UL, 4UL}) {
    REQUIRE_FALSE(outcome.transactions[i].has_value());
    CHECK(outcome.transactions[i].error().code == code);
    CHECK(outcome.transactions[i].error().statement == 1);
  }
  engine.commit(std::move(prepared), {4, 1});
  without.apply(Batch{first, last});
  CHECK(engine.content() == without.content());
  engine.apply({"INSERT INTO t VALUES (4, 4)"});
  expect_ok(engine->check_health());
}

TEST_CASE("sqlite: OR ROLLBACK is contained") {
  check_contained(statement("INSERT OR ROLLBACK INTO t VALUES (1, 1)"),
                  ErrorCode::constraint_failed);
}

TEST_CASE("sqlite: RAISE(ROLLBACK) is contained") {
  check_contained(statement("INSERT INTO t VALUES (9, 'end')"), ErrorCode::constraint_failed);
}

TEST_CASE("sqlite: an interrupted write is contained") {
  PrepareLimits limits;
  limits.statement_time = kStatementTime;
  check_contained(statement(kEndless), ErrorCode::statement_timeout, limits);
}

TEST_CASE("sqlite: a test that loses the processor does not use up a time limit") {
  TestEngine engine("sqlite");
  const auto reader = expect_value(engine->open_reader());
  const Query query{.sql = "SELECT 1",
                    .parameters = {},
                    .deadline = std::chrono::steady_clock::now() + kStatementTime};
  std::this_thread::sleep_for(2 * kStatementTime);
  CHECK(reader->query(query).has_value());
  // Another thread has the real time.
  std::jthread([&] { CHECK_FALSE(reader->query(query).has_value()); }).join();
}

TEST_CASE("sqlite: an interrupted read leaves the rest of the batch alone") {
  PrepareLimits limits;
  limits.statement_time = kStatementTime;
  check_contained(
      statement(
          "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT sum(i) FROM n"),
      ErrorCode::statement_timeout, limits);
}

TEST_CASE("sqlite: a batch full of such statements is bounded") {
  TestEngine engine("sqlite");
  fill(engine);
  Batch many;
  for (std::int64_t i = 0; i < 300; ++i) {
    many.push_back(transaction({statement("INSERT INTO t VALUES (?, 1)", {integer(1000 + i)})}));
    many.push_back(transaction({statement("INSERT OR ROLLBACK INTO t VALUES (1, 1)")}));
  }
  PreparedBatch prepared = expect_value(prepare_batch(*engine, many, {}));
  const auto& outcomes = prepared.outcome().transactions;
  // The last one of these ended the database transaction. Those behind it have not run.
  REQUIRE(outcomes.size() == 2 * 17);
  std::size_t succeeded = 0;
  for (const auto& outcome : outcomes) {
    if (outcome) ++succeeded;
    if (!outcome) CHECK(outcome.error().code != ErrorCode::internal);
  }
  CHECK(succeeded == 17);
  engine.commit(std::move(prepared), {4, 1});
  CHECK(engine.value("SELECT count(*) FROM t") == integer(1 + 17));
}

TEST_CASE("sqlite: a query is interrupted at its deadline") {
  TestEngine engine("sqlite");
  Query query;
  query.sql =
      "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT sum(i) FROM n";
  const auto start = std::chrono::steady_clock::now();
  query.deadline = start + milliseconds(50);
  const auto reader = expect_value(engine->open_reader());
  CHECK(reader->query(query).error().code == ErrorCode::statement_timeout);
  CHECK(std::chrono::steady_clock::now() - start < milliseconds(2'000));
  query.sql = "SELECT 1";
  query.deadline = Deadline::max();
  CHECK(expect_value(reader->query(query)).rows == std::vector<Row>{{integer(1)}});
}

}  // namespace
}  // namespace quorate::testing
