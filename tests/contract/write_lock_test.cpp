// Tests transactions that stay open between their steps.
#include <random>
#include <set>

#include "core/data/write_lock_steps.hpp"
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
void for_every_engine_with_steps(Body&& body) {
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
  for_every_engine_with_steps([](TestDatabase& engine) {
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
  for_every_engine_with_steps([](TestDatabase& engine) {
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

// Commits the transaction in the draft, and returns whether the released batch takes more.
bool release_early(TestEngine& engine, const std::string& sql) {
  expect_value(outcome_of_step(engine, step_with({}, {sql})));
  expect_value(outcome_of_step(engine, next_step({})));
  return expect_value(engine->release_early());
}

// The follower gets it too.
void commit_released(TestEngine& engine) {
  const Position applied = engine->get_version();
  engine.commit(PreparedBatch(*engine, {}), {.index = applied.index + 1, .term = applied.term});
}

TEST_CASE(
    "the released batch is sealed under an open transaction, which stays open and out of it") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    engine.apply({"CREATE TABLE t (a INTEGER PRIMARY KEY)"});
    REQUIRE(release_early(engine, "INSERT INTO t VALUES (1)"));
    REQUIRE(release_early(engine, "INSERT INTO t VALUES (2)"));
    CHECK_FALSE(engine->prepare(batch({"DELETE FROM t"}), {}));
    expect_value(outcome_of_step(engine, step_with({}, {"DELETE FROM t WHERE a = 1"})));
    CHECK(engine->released() == 2);
    CHECK(engine.rows("SELECT a FROM t").empty());
    commit_released(engine);
    CHECK(engine.rows("SELECT a FROM t") == std::vector<Row>{{integer(1)}, {integer(2)}});
    REQUIRE(engine->has_open_turn());
    CHECK_FALSE(engine->released());
    expect_value(outcome_of_step(engine, next_step({})));
    commit_released(engine);
    CHECK(engine.rows("SELECT a FROM t") == std::vector<Row>{{integer(2)}});
  });
}

// Rows of many sizes make the file grow and shrink, and large ones overflow SQLite's cache.
TEST_CASE("whatever is released, discarded and sealed, the copies get the committed transactions") {
  for_every_replicated_engine([](const std::string& name) {
    TestEngine engine(name);
    if (name != "memory") engine.apply({"PRAGMA auto_vacuum = FULL"});
    engine.apply({"CREATE TABLE t (a INTEGER PRIMARY KEY, b TEXT)"});
    std::mt19937 random(7);
    std::set<std::int64_t> stored;
    std::set<std::int64_t> released;
    const auto seal = [&] {
      if (engine->released() != 0) commit_released(engine);
      stored = released;
    };
    for (std::int64_t id = 1; id <= 300; ++id) {
      const bool deletes = random() % 4 == 0;
      const std::string value(random() % (random() % 20 == 0 ? 700'000 : 9'000), 'x');
      Transaction step = step_with(
          {}, {deletes ? "DELETE FROM t WHERE a > ?" : "INSERT INTO t (a, b) VALUES (?, ?)"});
      step.statements[0].parameters.positional = {integer(deletes ? id - 8 : id)};
      if (!deletes) step.statements[0].parameters.positional.push_back(text(value));
      expect_value(outcome_of_step(engine, step));
      if (random() % 4 == 0) seal();
      if (random() % 5 == 0) {
        engine->discard_batch();
      } else if (random() % 20 == 0) {
        engine->drop_draft();
        released = stored;
      } else {
        expect_value(outcome_of_step(engine, next_step({})));
        if (deletes) std::erase_if(released, [id](std::int64_t each) { return each > id - 8; });
        if (!deletes) released.insert(id);
        if (!expect_value(engine->release_early())) seal();
      }
      std::set<std::int64_t> found;
      for (const Row& row : engine.rows("SELECT a FROM t"))
        found.insert(std::get<std::int64_t>(row[0]));
      REQUIRE(found == stored);
    }
    engine->drop_draft();
    if (name != "memory") CHECK(engine.value("PRAGMA integrity_check") == text("ok"));
  });
}

}  // namespace
}  // namespace quorate::testing
