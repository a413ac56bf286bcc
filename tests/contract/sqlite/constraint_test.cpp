// Tests constraints that SQLite would check only at COMMIT, and the row counts of less common
// statements.
#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

TEST_CASE("sqlite: deferred foreign keys are checked before the transaction is complete") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE p (id INTEGER PRIMARY KEY)",
                "CREATE TABLE c (id INTEGER PRIMARY KEY, p REFERENCES p (id) DEFERRABLE INITIALLY "
                "DEFERRED)"});
  const Transaction bad =
      transaction({statement("INSERT INTO p VALUES (1)"), statement("INSERT INTO c VALUES (1, 7)"),
                   statement("SELECT 1")});
  const Error error = engine.failure(bad);
  CHECK(error.code == ErrorCode::constraint_failed);
  CHECK(error.statement == 1);
  const Transaction good = transaction(
      {statement("INSERT INTO c VALUES (1, 8)"), statement("INSERT INTO p VALUES (8)")});
  PreparedBatch prepared = expect_value(prepare_batch(*engine, {bad, good, bad}, {}));
  CHECK_FALSE(prepared.outcome().transactions[0].has_value());
  CHECK(prepared.outcome().transactions[1].has_value());
  CHECK_FALSE(prepared.outcome().transactions[2].has_value());
  engine.commit(std::move(prepared), {3, 1});
  CHECK(engine.rows("SELECT p FROM c") == std::vector<Row>{{integer(8)}});
}

TEST_CASE("sqlite: foreign keys are on, and their actions are replicated and not counted") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE p (id INTEGER PRIMARY KEY)",
                "CREATE TABLE c (id INTEGER PRIMARY KEY, p REFERENCES p (id) ON DELETE CASCADE)",
                "INSERT INTO p VALUES (1), (2)", "INSERT INTO c VALUES (1, 1), (2, 1), (3, 2)"});
  CHECK(engine.failure("INSERT INTO c VALUES (4, 9)").code == ErrorCode::constraint_failed);
  const BatchOutcome outcome = engine.apply({"DELETE FROM p WHERE id = 1"});
  CHECK(outcome.transactions[0]->statements[0].rows_affected == 1);
  CHECK(engine.value("SELECT count(*) FROM c") == integer(1));
  CHECK(engine.value("PRAGMA foreign_keys") == integer(1));
}

TEST_CASE("sqlite: a spent AUTOINCREMENT fails its transaction, not the database") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v)",
                "INSERT INTO t VALUES (9223372036854775807, 1)"});
  CHECK(engine.failure("INSERT INTO t (v) VALUES (2)").code == ErrorCode::constraint_failed);
  engine.apply({"UPDATE t SET v = 3"});
  // An UPDATE can take the last row ID, too, without raising the number in sqlite_sequence.
  engine.apply({"CREATE TABLE \"u 'u\" (rowid, \"i d\" INTEGER PRIMARY KEY AUTOINCREMENT)",
                "DELETE FROM t", "UPDATE sqlite_sequence SET seq = 1",
                "INSERT INTO \"u 'u\" (rowid) VALUES (1)",
                "UPDATE \"u 'u\" SET \"i d\" = 9223372036854775807"});
  CHECK(engine.failure("INSERT INTO \"u 'u\" (rowid) VALUES (2)").code ==
        ErrorCode::constraint_failed);
}

TEST_CASE("sqlite: an AUTOINCREMENT that is spent by rows that were not inserted") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE k (id INTEGER PRIMARY KEY AUTOINCREMENT, v UNIQUE)",
                "INSERT INTO k (v) VALUES (1)",
                "UPDATE sqlite_sequence SET seq = 9223372036854775806 WHERE name = 'k'"});
  CHECK(engine.failure("INSERT INTO k (v) VALUES (1), (1) ON CONFLICT DO NOTHING").code ==
        ErrorCode::constraint_failed);
  engine.apply({"UPDATE sqlite_sequence SET seq = 1e300 WHERE name = 'k'"});
  CHECK(engine.failure("INSERT INTO k (v) VALUES (2)").code == ErrorCode::constraint_failed);
}

TEST_CASE("sqlite: generated columns of STRICT tables hold their type") {
  TestEngine engine("sqlite");
  for (const std::string rest : {" STRICT", " STRICT, WITHOUT ROWID"}) {
    engine.apply(
        {"CREATE TABLE t (a ANY, g TEXT AS (a) STORED, n REAL AS (b) STORED, b INT, id INTEGER "
         "PRIMARY KEY)" +
             rest,
         "INSERT INTO t (a, b, id) VALUES (NULL, 1, 1), ('a', 2, 2), (5, 3, 3)",
         "UPDATE t SET a = 'b', b = 7", "REPLACE INTO t (a, b, id) VALUES (2.5, NULL, 1)"});
    CHECK(engine.failure("UPDATE t SET a = x'61' WHERE id = 1").code ==
          ErrorCode::constraint_failed);
    CHECK(engine.failure("INSERT INTO t (a, id) VALUES (x'61', 9)").code ==
          ErrorCode::constraint_failed);
    CHECK(engine.failure("REPLACE INTO t (a, id) VALUES (x'61', 1)").code ==
          ErrorCode::constraint_failed);
    engine.apply({"UPDATE t SET b = 8", "DROP TABLE t"});
  }
}

TEST_CASE("sqlite: row counts follow the statement, not its triggers") {
  TestEngine engine("sqlite");
  engine.apply(
      {"CREATE TABLE t (id INTEGER PRIMARY KEY, v)", "CREATE TABLE log (x)",
       "CREATE TRIGGER tr AFTER UPDATE ON t BEGIN INSERT INTO log VALUES (old.v), (new.v); END",
       "INSERT INTO t VALUES (1, 'a'), (2, 'b')"});
  const auto run = [&](Statement one) {
    return engine.apply(Batch{transaction({std::move(one)})}).transactions[0]->statements[0];
  };
  CHECK(run(statement("UPDATE t SET v = 'c' WHERE id = 1")).rows_affected == 1);
  CHECK(engine.value("SELECT count(*) FROM log") == integer(2));
  CHECK(run(statement("INSERT INTO t VALUES (1, 'd') ON CONFLICT (id) DO NOTHING")).rows_affected ==
        0);
  CHECK(
      run(statement("INSERT INTO t VALUES (1, 'd') ON CONFLICT (id) DO UPDATE SET v = excluded.v"))
          .rows_affected == 1);
  CHECK(run(statement("CREATE TABLE copy AS SELECT * FROM t")).rows_affected == 0);
  CHECK(
      run(any_rows("WITH gone AS (SELECT 9 AS id) DELETE FROM t WHERE id IN (SELECT id FROM gone)"))
          .rows_affected == 0);
  const StatementResult returned =
      run(statement("UPDATE t SET v = v || '!' RETURNING id, v AS value"));
  CHECK(returned.rows_affected == 2);
  CHECK(returned.columns == std::vector<std::string>{"id", "value"});
  CHECK(returned.rows == std::vector<Row>{{integer(1), text("d!")}, {integer(2), text("b!")}});
}

TEST_CASE("sqlite: a conflict is seen behind WITH and comments, and on a virtual table") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v)",
                "CREATE VIRTUAL TABLE rt USING rtree(id, a, b)",
                "INSERT INTO rt VALUES (1, 0, 1)"});
  engine.reopen();
  for (const char* sql :
       {"/* x */ WITH g AS (SELECT ')') DELETE FROM t WHERE v IN (SELECT * FROM g)",
        "WITH replace(a) AS (SELECT 1), b AS NOT MATERIALIZED (SELECT 2) UPDATE t SET v = 1",
        "-- DELETE\nUPDATE t SET v = 1", "DELETE FROM rt WHERE id = 9"}) {
    INFO(std::string(sql));
    CHECK(engine.failure(sql).code == ErrorCode::version_conflict);
  }
  const BatchOutcome outcome = engine.apply({"DELETE FROM rt WHERE id = 1"});
  CHECK(outcome.transactions[0]->statements[0].rows_affected == 1);
}

TEST_CASE("sqlite: a table can be rebuilt without losing the rows that refer to it") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE p (id INTEGER PRIMARY KEY)",
                "CREATE TABLE c (id INTEGER PRIMARY KEY, p REFERENCES p ON DELETE CASCADE)",
                "INSERT INTO p VALUES (1), (2)", "INSERT INTO c VALUES (1, 1), (2, 2)"});
  Transaction rebuild =
      transaction({statement("CREATE TABLE n (id INTEGER PRIMARY KEY, z)"),
                   statement("INSERT INTO n (id) SELECT id FROM p"), statement("DROP TABLE p"),
                   statement("ALTER TABLE n RENAME TO p")});
  CHECK(engine.failure(rebuild).statement == 2);
  rebuild.checks_references_at_end = true;
  engine.apply(Batch{rebuild});
  CHECK(engine.value("SELECT count(*) FROM c JOIN p ON p.id = c.p") == integer(2));
  // Foreign keys hold again, also for the last statement.
  CHECK(engine.failure("INSERT INTO c VALUES (3, 9)").code == ErrorCode::constraint_failed);
  Transaction loses = transaction({any_rows("DELETE FROM p WHERE id = 2")});
  loses.checks_references_at_end = true;
  CHECK(engine.failure(loses).code == ErrorCode::constraint_failed);
  engine.apply({"DELETE FROM p WHERE id = 2"});
  CHECK(engine.value("SELECT count(*) FROM c") == integer(1));
}

TEST_CASE("sqlite: DROP TABLE is refused only if a row of another table would change") {
  TestEngine engine("sqlite");
  engine.apply(
      {"CREATE TABLE p (a TEXT COLLATE NOCASE, b, PRIMARY KEY (b, a))",
       "CREATE TABLE c (x, y, FOREIGN KEY (y, x) REFERENCES p ON DELETE CASCADE)",
       "CREATE TABLE q (id INTEGER PRIMARY KEY)",
       "CREATE TABLE d (q REFERENCES q (ID) ON DELETE SET NULL DEFERRABLE INITIALLY DEFERRED)",
       "INSERT INTO p VALUES ('a', 1)", "INSERT INTO c VALUES (NULL, 1), ('A', 1)"});
  CHECK(engine.failure("DROP TABLE p").code == ErrorCode::constraint_failed);
  // A key with a NULL refers to nothing, and neither does one whose row is still missing.
  engine.apply({"DELETE FROM c WHERE x = 'A'", "DROP TABLE p"});
  engine.apply(Batch{transaction({statement("INSERT INTO d VALUES (7)"), statement("DROP TABLE q"),
                                  statement("DROP TABLE d")})});
  CHECK(engine.value("SELECT count(*) FROM c") == integer(1));
}

}  // namespace
}  // namespace quorate::testing
