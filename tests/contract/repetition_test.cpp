// Tests transactions that are run again, and must answer as before.
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

Transaction repeated(std::vector<Statement> statements) {
  for (Statement& statement : statements) {
    statement.allow_no_rows = true;
    if (!statement.repetition)
      statement.repetition = Repetition{.clock_ms = 1'700'000'000'000, .seed = 42};
  }
  return transaction(std::move(statements));
}

// Runs the transaction without its effects, and notes what its statements have answered.
TransactionResult try_out(TestEngine& engine, Transaction& transaction) {
  BatchOutcome outcome = expect_value(engine->prepare({transaction}, {}));
  engine->rollback();
  TransactionResult result = expect_value(std::move(outcome.transactions.front()));
  for (std::size_t i = 0; i < result.statements.size(); ++i) {
    std::optional<Digest>& answer = transaction.statements[i].repetition->answer;
    if (!answer) answer = answer_digest(result.statements[i]);
  }
  return result;
}

TEST_CASE("a transaction that is only tried answers and changes nothing") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({"CREATE TABLE t (a INTEGER)", "INSERT INTO t VALUES (1)"});
    const Transaction tried =
        repeated({statement("INSERT INTO t VALUES (2)"), statement("SELECT count(*) FROM t")});
    // Between others, which are not affected.
    BatchOutcome outcome =
        expect_value(engine->prepare({transaction({statement("INSERT INTO t VALUES (3)")}), tried,
                                      transaction({statement("INSERT INTO t VALUES (4)")})},
                                     {}));
    CHECK(expect_value(std::move(outcome.transactions[1])).statements[1].rows ==
          std::vector<Row>{{integer(3)}});
    engine->rollback();
    engine.apply({"INSERT INTO t VALUES (5)"});
    CHECK(engine.value("SELECT count(*) FROM t") == integer(2));
  });
}

TEST_CASE("a transaction is repeated only with the same answers") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply(
        {"CREATE TABLE t (a INTEGER PRIMARY KEY, b INTEGER)", "INSERT INTO t VALUES (1, 10)"});
    Transaction moves = repeated({statement("SELECT b FROM t WHERE a = 1"),
                                  statement("UPDATE t SET b = 11 WHERE a = 1"),
                                  statement("INSERT INTO t VALUES (3, random())"),
                                  statement("SELECT b FROM t WHERE a = 3")});
    CHECK(try_out(engine, moves).statements[0].rows == std::vector<Row>{{integer(10)}});
    // What was answered before is not answered again.
    moves.statements.push_back(
        repeated({statement("SELECT b FROM t ORDER BY a")}).statements.front());
    const TransactionResult second = try_out(engine, moves);
    CHECK(second.statements[0].rows.empty());
    CHECK(second.statements[4].rows.front() == Row{integer(11)});
    engine.apply({"INSERT INTO t VALUES (2, 20)"});
    const Error changed = engine.failure(moves);
    CHECK(changed.code == ErrorCode::version_conflict);
    CHECK(changed.statement == 4);
    engine.apply({"DELETE FROM t WHERE a = 2"});
    engine.apply(Batch{moves});
    CHECK(engine.value("SELECT b FROM t WHERE a = 1") == integer(11));
    CHECK(engine.failure(moves).statement == 0);
  });
}

TEST_CASE("a failure is repeated, too") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({"CREATE TABLE t (a INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1)"});
    Statement fails = statement("INSERT INTO t VALUES (2), (1)");
    const Error error = engine.failure(transaction({fails}));
    CHECK(error.code == ErrorCode::constraint_failed);
    fails.repetition = Repetition{.answer = answer_digest(fail(error)), .has_failed = true};
    Transaction goes_on = repeated({fails, statement("INSERT INTO t VALUES (3)")});
    try_out(engine, goes_on);
    engine.apply(Batch{goes_on});
    CHECK(engine.rows("SELECT a FROM t ORDER BY a") ==
          std::vector<Row>{{integer(1)}, {integer(3)}});
    engine.apply({"DELETE FROM t"});
    CHECK(engine.failure(goes_on).code == ErrorCode::version_conflict);
    CHECK(engine.rows("SELECT a FROM t").empty());
  });
}

// What came after it was committed on the leader alone.
TEST_CASE("sqlite: a transaction does not go on after a failure that has ended it") {
  for (const char* const sql : {"INSERT OR ROLLBACK INTO t VALUES (1)", "INSERT INTO r VALUES (1)",
                                "INSERT INTO t VALUES ('end')"}) {
    CAPTURE(sql);
    TestEngine engine("sqlite");
    engine.apply({"CREATE TABLE t (a PRIMARY KEY)", "INSERT INTO t VALUES (1)",
                  "CREATE TABLE r (a PRIMARY KEY ON CONFLICT ROLLBACK)", "INSERT INTO r VALUES (1)",
                  "CREATE TRIGGER tr BEFORE INSERT ON t WHEN new.a = 'end' BEGIN SELECT "
                  "RAISE(ROLLBACK, 'ended'); END"});
    const Error error = engine.failure(transaction({statement(sql)}));
    Statement fails = statement(sql);
    fails.repetition = Repetition{.answer = answer_digest(fail(error)), .has_failed = true};
    const Transaction goes_on = repeated({fails, statement("INSERT INTO t VALUES (5)")});
    CHECK(engine.failure(goes_on).statement == 0);
    CHECK(engine.rows("SELECT a FROM t") == std::vector<Row>{{integer(1)}});
    engine.apply({"INSERT INTO t VALUES (6)"});
    CHECK(engine.rows("SELECT a FROM t") == std::vector<Row>{{integer(1)}, {integer(6)}});
  }
}

}  // namespace
}  // namespace quorate::testing
