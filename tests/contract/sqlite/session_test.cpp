// Tests what a transaction may change about its connection, and that no other one notices.
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

Transaction all_of(const std::vector<std::string>& sql) {
  Transaction all;
  for (const std::string& each : sql) all.statements.push_back(any_rows(each));
  return all;
}

// Returns the rows of the last statement.
std::vector<Row> run(TestEngine& engine, const std::vector<std::string>& sql) {
  return engine.apply(Batch{all_of(sql)}).transactions.front()->statements.back().rows;
}

std::vector<Row> one(std::int64_t value) {
  return {{integer(value)}};
}

void make_family(TestEngine& engine) {
  engine.apply({"CREATE TABLE p (id INTEGER PRIMARY KEY)", "INSERT INTO p VALUES (1), (2), (3)",
                "CREATE TABLE c (p REFERENCES p ON DELETE CASCADE)",
                "INSERT INTO c VALUES (1), (2), (3)"});
}

TEST_CASE("sqlite: nothing of a session reaches the next transaction, whatever its fate") {
  const std::vector<std::string> changes{
      "CREATE TEMP TABLE x (a)",
      "CREATE TABLE temp.x (a)",
      "CREATE TEMP VIEW x AS SELECT 1 AS a",
      "CREATE VIRTUAL TABLE temp.x USING fts5 (a)",
      "CREATE TEMP TRIGGER g BEFORE INSERT ON t BEGIN SELECT RAISE(IGNORE); END",
      "CREATE TRIGGER temp.g BEFORE INSERT ON t BEGIN SELECT RAISE(IGNORE); END",
      "SAVEPOINT s",
      "PRAGMA recursive_triggers = ON",
      "PRAGMA main.legacy_alter_table = 'yes'",
      "PRAGMA defer_foreign_keys(1)",
      "PRAGMA foreign_keys = OFF"};
  const Transaction next =
      all_of({"INSERT INTO t VALUES (1)",
              "SELECT (SELECT count(*) FROM temp.sqlite_schema), * FROM pragma_recursive_triggers, "
              "pragma_legacy_alter_table, pragma_defer_foreign_keys, pragma_foreign_keys"});
  const std::vector<Row> usual{{integer(0), integer(0), integer(0), integer(0), integer(1)}};
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  std::uint64_t batches = 0;
  for (const std::string& change : changes) {
    for (const std::string fate : {"kept", "failed", "tried"}) {
      INFO(change << ", " << fate);
      Transaction first = all_of({change, fate == "failed" ? "SELECT absent" : "SELECT 1"});
      if (fate == "tried") first.statements.back().repetition = Repetition();
      PreparedBatch prepared =
          expect_value(prepare_batch(*engine, {next, first, next, all_of({"RELEASE s"})}, {}));
      const auto& outcomes = prepared.outcome().transactions;
      CHECK(outcomes.at(1).has_value() == (fate != "failed"));
      CHECK(expect_value(outcomes.at(2)).statements.back().rows == usual);
      CHECK_FALSE(outcomes.at(3).has_value());
      engine.commit(std::move(prepared), {100 + ++batches, 1});
      CHECK(engine.value("SELECT count(*) FROM t") ==
            integer(2 * static_cast<std::int64_t>(batches)));
    }
  }
}

TEST_CASE("sqlite: temporary tables and savepoints work within their transaction") {
  TestEngine engine(either_sqlite());
  engine.apply({"CREATE TABLE t (a)", "CREATE VIRTUAL TABLE f USING fts5 (a)"});
  run(engine, {"CREATE TEMP TABLE stage AS SELECT 1 AS a UNION SELECT 2", "SAVEPOINT s",
               "INSERT INTO t VALUES (9)", "INSERT INTO f VALUES ('gone')", "DROP TABLE stage",
               "CREATE VIRTUAL TABLE g USING fts5 (a)", "ROLLBACK TO s",
               "INSERT INTO t SELECT a FROM stage", "SAVEPOINT left_open",
               "INSERT INTO f VALUES ('kept')"});
  CHECK(engine.value("SELECT sum(a) FROM t") == integer(3));
  CHECK(engine.value("SELECT group_concat(a) FROM f('gone OR kept')") == text("kept"));
  CHECK(engine.failure("SELECT * FROM stage").code == ErrorCode::sql_error);
}

TEST_CASE("sqlite: what a client would count on after its transaction is refused") {
  TestEngine engine(either_sqlite());
  make_family(engine);
  for (const char* sql : {"SAVEPOINT s", "CREATE TEMP TABLE C AS SELECT * FROM main.c",
                          "CREATE TEMP TRIGGER g AFTER INSERT ON p BEGIN SELECT 1; END"})
    CHECK(engine.failure(sql).code == ErrorCode::forbidden_sql);
  CHECK(engine.failure(all_of({"CREATE TEMP VIEW c AS SELECT 1", "SELECT 1"})).code ==
        ErrorCode::forbidden_sql);
  CHECK(run(engine, {"CREATE TEMP TABLE c (a)", "DELETE FROM c", "DROP TABLE c",
                     "SELECT count(*) FROM c"}) == one(3));
}

TEST_CASE("sqlite: foreign keys are switched where the statement stands") {
  TestEngine engine(either_sqlite());
  make_family(engine);
  CHECK(run(engine,
            {"DELETE FROM p WHERE id = 1", "PRAGMA main.foreign_keys = OFF",
             "DELETE FROM p WHERE id = 2", "INSERT INTO p VALUES (2)", "PRAGMA foreign_keys = ON",
             "DELETE FROM p WHERE id = 3", "SELECT sum(p) FROM c"}) == one(2));
  CHECK(engine
            .failure(
                all_of({"PRAGMA foreign_keys = OFF", "DELETE FROM p", "PRAGMA foreign_keys = ON"}))
            .code == ErrorCode::constraint_failed);
  CHECK(engine.failure("PRAGMA foreign_keys = OFF").message.contains("end of its transaction"));
  engine.apply({"PRAGMA foreign_keys = ON", "PRAGMA recursive_triggers = OFF"});
}

TEST_CASE("sqlite: deferred foreign keys still act, but not on a table that is rebuilt") {
  TestEngine engine(either_sqlite());
  make_family(engine);
  const std::string defer = "PRAGMA defer_foreign_keys = ON";
  CHECK(run(engine, {defer, "INSERT INTO c VALUES (4)", "INSERT INTO p VALUES (4)",
                     "DELETE FROM p WHERE id = 1", "SELECT sum(p) FROM c"}) == one(9));
  CHECK(engine.failure(all_of({defer, "INSERT INTO c VALUES (5)"})).code ==
        ErrorCode::constraint_failed);
  CHECK(run(engine, {defer, "CREATE TABLE n (id INTEGER PRIMARY KEY)",
                     "INSERT INTO n SELECT * FROM p", "DROP TABLE p", "ALTER TABLE n RENAME TO p",
                     "DELETE FROM p WHERE id = 2", "SELECT sum(p) FROM c"}) == one(7));
  CHECK(engine.failure(all_of({defer, "DROP TABLE p"})).code == ErrorCode::constraint_failed);
}

TEST_CASE("sqlite: legacy_alter_table and recursive_triggers mean what they do in SQLite") {
  TestEngine engine(either_sqlite());
  engine.apply({"CREATE TABLE t (a)", "CREATE VIEW v AS SELECT a FROM t", "CREATE TABLE n (a)",
                "CREATE TRIGGER g AFTER INSERT ON n WHEN new.a < 5 BEGIN INSERT INTO n VALUES "
                "(new.a + 1); END"});
  CHECK(run(engine, {"PRAGMA legacy_alter_table = ON", "ALTER TABLE t RENAME TO old",
                     "CREATE TABLE t AS SELECT 7 AS a", "SELECT a FROM v"}) == one(7));
  const std::string insert = "INSERT INTO n VALUES (1)";
  CHECK(run(engine, {insert, "PRAGMA recursive_triggers = 1", insert, "SELECT count(*) FROM n"}) ==
        one(7));
  CHECK(run(engine, {insert, "SELECT count(*) FROM n"}) == one(9));
}

TEST_CASE("sqlite: settings of storage are answered and ignored") {
  TestEngine engine(either_sqlite());
  for (const char* sql : {"PRAGMA journal_mode = DELETE", "pragma main.\"Journal_Mode\";"}) {
    CHECK(engine.value(sql) == text("wal"));
    CHECK(run(engine, {sql}) == std::vector<Row>{{text("wal")}});
  }
  for (const char* sql : {"PRAGMA synchronous = OFF", "PRAGMA cache_size = -20000",
                          "PRAGMA page_size(512)", "PRAGMA encoding = 'UTF-16'"}) {
    CHECK(engine.rows(sql).empty());
    CHECK(run(engine, {sql, "VACUUM", sql}).empty());
  }
  CHECK(engine.value("PRAGMA page_size") == integer(4096));
  CHECK(engine.rows("PRAGMA wal_checkpoint(TRUNCATE)").at(0).size() == 3);
}

TEST_CASE("sqlite: PRAGMA optimize analyzes tables that only queries have used") {
  TestEngine engine(either_sqlite());
  engine.apply({"CREATE TABLE t (a UNIQUE)", "INSERT INTO t VALUES (1), (2)"});
  engine.reopen();
  engine.apply({"PRAGMA optimize"});
  CHECK(engine.value("SELECT group_concat(tbl || stat) FROM sqlite_stat1") == text("t2 1"));
}

TEST_CASE("sqlite: auto_vacuum can be switched, and incremental_vacuum frees pages") {
  TestEngine engine(either_sqlite());
  const std::string fill = "INSERT INTO t VALUES (zeroblob(400000))";
  engine.apply({"PRAGMA auto_vacuum = FULL", "CREATE TABLE t (a)", fill.c_str()});
  CHECK(engine.value("PRAGMA auto_vacuum") == integer(1));
  run(engine, {"PRAGMA auto_vacuum = NONE", "VACUUM"});
  engine.apply({"PRAGMA auto_vacuum = INCREMENTAL", "VACUUM"});
  CHECK(engine.value("PRAGMA auto_vacuum") == integer(0));
  run(engine, {"PRAGMA auto_vacuum = INCREMENTAL", "VACUUM", "DELETE FROM t"});
  const auto free_pages = std::get<std::int64_t>(engine.value("PRAGMA freelist_count"));
  engine.apply({"PRAGMA incremental_vacuum(10)"});
  CHECK(engine.value("PRAGMA freelist_count") == integer(free_pages - 10));
  engine.apply({"PRAGMA incremental_vacuum"});
  CHECK(std::get<std::int64_t>(engine.value("PRAGMA page_count")) < 10);
  CHECK(engine.value("PRAGMA integrity_check") == text("ok"));
}

TEST_CASE("sqlite: a connection that is used again finds no damage in a full-text table") {
  TestEngine engine(either_sqlite());
  engine.apply({"CREATE VIRTUAL TABLE f USING fts5(a)",
                "CREATE VIEW verdict AS SELECT * FROM pragma_quick_check"});
  const auto reader = expect_value(engine->open_reader());
  for (const char* check : {"PRAGMA integrity_check", "PRAGMA Quick_Check(f)",
                            "SELECT * FROM pragma_integrity_check", "SELECT * FROM verdict"}) {
    for (int i = 0; i < 3; ++i) {
      INFO(check);
      engine.apply({"INSERT INTO f VALUES (hex(randomblob(8)))"});
      const std::vector<Row> ok{{text("ok")}};
      CHECK(expect_value(reader->query({.sql = check, .parameters = {}})).rows == ok);
      engine.lead_with_follower();
      CHECK(engine.apply({check}).transactions[0]->statements[0].rows == ok);
    }
  }
}

}  // namespace
}  // namespace quorate::testing
