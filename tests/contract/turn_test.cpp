// Tests transactions that stay open between their steps.
#include "core/data/turn_step.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

Transaction step_with(std::vector<Statement> earlier, const std::vector<std::string>& fresh) {
  for (const std::string& sql : fresh) {
    earlier.push_back(any_rows(sql));
    earlier.back().repetition = Repetition{.clock_ms = 1'700'000'000'000, .seed = 42};
  }
  Transaction step = transaction(std::move(earlier));
  step.lock = LockStep::opening(7);
  return step;
}

Transaction next_step(const std::vector<std::string>& fresh) {
  Transaction step = step_with({}, fresh);
  step.lock = LockStep::continuation(7, {});
  return step;
}

Result<TransactionResult> outcome_of_step(TestDatabase& engine, const Transaction& step) {
  return std::move(expect_value(engine->prepare_step(step, {})).transactions.front());
}

template <typename Body>
void for_every_engine_with_turns(Body&& body) {
  for_every_replicated_engine([&](const std::string& name) {
    TestEngine engine(name);
    body(engine);
  });
  if (postgres_server().empty()) return;
  SUBCASE("postgres") {
    body(*open_postgres_database());
  }
}

TEST_CASE("a transaction stays open between its steps, and a failed one is undone") {
  for_every_engine_with_turns([](TestDatabase& engine) {
    engine.apply({"CREATE TABLE t (a INTEGER PRIMARY KEY)"});
    expect_value(outcome_of_step(engine, step_with({}, {"INSERT INTO t VALUES (1)"})));
    CHECK(engine->has_open_turn());
    const auto failed = outcome_of_step(
        engine, next_step({"INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (1)"}));
    REQUIRE_FALSE(failed);
    CHECK(failed.error().statement == 2);
    REQUIRE(engine->has_open_turn());
    const auto seen = expect_value(outcome_of_step(engine, next_step({"SELECT a FROM t"})));
    CHECK(seen.statements.back().rows == std::vector<Row>{{integer(1)}});
    CHECK(engine.rows("SELECT a FROM t").empty());
    expect_value(outcome_of_step(engine, next_step({})));
    CHECK_FALSE(engine->has_open_turn());
    engine.commit();
    CHECK(engine.rows("SELECT a FROM t") == std::vector<Row>{{integer(1)}});
  });
}

TEST_CASE("an open transaction leaves no trace when something else runs") {
  for_every_engine_with_turns([](TestDatabase& engine) {
    engine.apply({"CREATE TABLE t (a INTEGER PRIMARY KEY)"});
    expect_value(outcome_of_step(engine, step_with({}, {"INSERT INTO t VALUES (1)"})));
    expect_value(outcome_of_step(engine, step_with({}, {"INSERT INTO t VALUES (1)"})));
    engine.apply({"INSERT INTO t VALUES (2)"});
    CHECK_FALSE(engine->has_open_turn());
    CHECK(engine.rows("SELECT a FROM t") == std::vector<Row>{{integer(2)}});
  });
}

TEST_CASE("where nothing is open, a continuation is a conflict") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({"CREATE TABLE t (a INTEGER PRIMARY KEY)"});
    Transaction commit = next_step({});
    commit.statements.push_back(statement("INSERT INTO t VALUES (1)"));
    const Error error = engine.failure(commit);
    CHECK(error.code == ErrorCode::version_conflict);
    CHECK(error.statement == 0);
    CHECK(must_reopen(error));
  });
}

TEST_CASE("an opening checks the answers before it, also of statements that were undone") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({"CREATE TABLE t (a INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1)"});
    Transaction first = step_with({}, {"INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (1)"});
    const std::vector<Repetition> answers =
        answers_of(first, outcome_of_step(engine, first).error());
    REQUIRE(answers.size() == 2);
    for (std::size_t i = 0; i < 2; ++i) first.statements[i].repetition = answers[i];
    const Transaction again = step_with(first.statements, {"SELECT a FROM t"});
    CHECK(expect_value(outcome_of_step(engine, again)).statements.back().rows ==
          std::vector<Row>{{integer(1)}});
    engine.apply({"DELETE FROM t"});
    const auto changed = outcome_of_step(engine, again);
    REQUIRE_FALSE(changed);
    CHECK(changed.error().code == ErrorCode::version_conflict);
    CHECK_FALSE(must_reopen(changed.error()));
    CHECK_FALSE(engine->has_open_turn());
  });
}

}  // namespace
}  // namespace quorate::testing
