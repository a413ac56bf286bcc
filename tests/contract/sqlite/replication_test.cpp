// Tests that applying an engine's changes makes another engine equal, whatever SQL caused them.
// Every TestEngine has a follower, which is compared at the end.
#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

// Runs each text as its own transaction.
void run(const std::vector<std::string>& sql) {
  TestEngine engine("sqlite");
  for (const std::string& each : sql) {
    INFO(each);
    engine.apply(Batch{transaction({any_rows(each)})});
  }
  engine.check_follower();
}

// Runs all texts as one transaction.
void run_together(TestEngine& engine, const std::vector<std::string>& sql) {
  std::vector<Statement> statements;
  for (const std::string& each : sql) statements.push_back(any_rows(each));
  engine.apply(Batch{transaction(std::move(statements))});
}

TEST_CASE("sqlite: keys change places") {
  run({"CREATE TABLE t (a INTEGER PRIMARY KEY, b UNIQUE, c)",
       "INSERT INTO t VALUES (1, 1, 1), (2, 2, 2), (3, 3, 3)", "UPDATE t SET a = a - 1, b = b - 1",
       "UPDATE t SET a = -a", "UPDATE t SET b = b + 10", "UPDATE t SET b = b - 10",
       "REPLACE INTO t VALUES (0, 2, 3)", "UPDATE OR REPLACE t SET b = 0",
       "INSERT INTO t VALUES (9, 0, 5), (8, 8, 8) ON CONFLICT (b) DO UPDATE SET c = excluded.c, a "
       "= a + 20"});
}

TEST_CASE("sqlite: a counter that dropping another table begins") {
  run({"CREATE TABLE history (id INTEGER PRIMARY KEY AUTOINCREMENT)",
       "CREATE TABLE tree (id PRIMARY KEY, parent REFERENCES tree ON DELETE SET NULL)",
       "CREATE TABLE leaf (parent REFERENCES tree ON DELETE SET NULL)",
       "CREATE TRIGGER g AFTER UPDATE ON leaf BEGIN INSERT INTO history VALUES (NULL); END",
       "DROP TABLE tree"});
}

TEST_CASE("sqlite: constraints that say what a conflict does") {
  run(
      {"CREATE TABLE t (a INTEGER PRIMARY KEY ON CONFLICT REPLACE, b UNIQUE ON CONFLICT ROLLBACK, "
       "c UNIQUE "
       "ON CONFLICT IGNORE, d NOT NULL ON CONFLICT IGNORE)",
       "INSERT INTO t VALUES (1, 1, 1, 1), (2, 2, 2, 2), (3, 3, 3, 3)",
       "UPDATE OR REPLACE t SET a = 0, d = d + 3",
       "INSERT INTO t VALUES (0, 5, 5, 5), (1, 3, 6, 6)",
       "UPDATE OR REPLACE t SET b = 3 - b, c = 7 - c"});
}

TEST_CASE("sqlite: partial and expression indexes that are unique") {
  run({"CREATE TABLE t (id INTEGER PRIMARY KEY, owner, active, name TEXT)",
       "CREATE UNIQUE INDEX one_active ON t (owner) WHERE active",
       "CREATE UNIQUE INDEX names ON t (lower(name))",
       "INSERT INTO t VALUES (1, 'a', 1, 'X'), (2, 'a', 0, 'Y'), (3, 'b', 1, 'Z')",
       "UPDATE t SET active = CASE id WHEN 1 THEN 0 WHEN 2 THEN 1 ELSE active END WHERE id = 1",
       "UPDATE t SET active = 1 WHERE id = 2", "UPDATE t SET name = 'W' WHERE id = 3"});
}

TEST_CASE("sqlite: WITHOUT ROWID tables, with keys of every kind") {
  run({"CREATE TABLE w (v, a TEXT, b INTEGER, PRIMARY KEY (b DESC, a)) WITHOUT ROWID",
       "INSERT INTO w VALUES (1, 'x', 1), (2, 'y', 2)", "UPDATE w SET b = b + 1, v = v || 'x'",
       "UPDATE w SET v = 7", "UPDATE w SET a = upper(a)", "DELETE FROM w WHERE b = 2",
       "REPLACE INTO w VALUES (5, 'Y', 3)"});
  run({"CREATE TABLE w (k TEXT, v, PRIMARY KEY (k COLLATE NOCASE)) WITHOUT ROWID",
       "INSERT INTO w VALUES ('a', 1), ('b', 2)", "UPDATE w SET k = 'A' WHERE k = 'a'",
       "UPDATE w SET k = upper(k)"});
  run({"CREATE TABLE w (k TEXT COLLATE NOCASE, v, PRIMARY KEY (k COLLATE BINARY)) WITHOUT ROWID",
       "INSERT INTO w VALUES ('a', 1), ('A', 2)", "UPDATE w SET v = 9 WHERE v = 1"});
  run({"CREATE TABLE w (k REAL PRIMARY KEY, v) WITHOUT ROWID",
       "INSERT INTO w VALUES (1, 1), (2.5, 2), (1e300, 3), (-1e18, 4)", "UPDATE w SET v = 5",
       "UPDATE w SET k = k + 1", "DELETE FROM w WHERE k = 2"});
}

TEST_CASE("sqlite: keys and values that SQLite's hook rounds") {
  run({"CREATE TABLE w (a, r REAL, k INT, j, PRIMARY KEY (j, k)) WITHOUT ROWID",
       "INSERT INTO w VALUES (1, 0.5, 9007199254740993, 1), (2, 1, 9007199254740992, 1), (3, "
       "-1e18, 5, 1)",
       "UPDATE w SET a = 9007199254740993", "DELETE FROM w WHERE k = 9007199254740993",
       "UPDATE w SET k = k + 1", "DELETE FROM w"});
}

TEST_CASE("sqlite: large keys beside a REAL column, one row among many") {
  run({"CREATE TABLE w (price REAL, id BIGINT PRIMARY KEY, v) WITHOUT ROWID",
       "WITH RECURSIVE c(i) AS (VALUES(1) UNION ALL SELECT i + 1 FROM c WHERE i < 3000) "
       "INSERT INTO w SELECT i, 9007199254740990 + i, i FROM c",
       "INSERT INTO w VALUES (1, 9223372036854775807, 1), (2, -9223372036854775808, 2), (3, 1e300, "
       "3)",
       "UPDATE w SET v = 0 WHERE id IN (9007199254740995, 9223372036854775807, "
       "-9223372036854775808, 1e300)",
       "UPDATE w SET id = id + 5000 WHERE id BETWEEN 9007199254743000 AND 9007199254750000",
       "DELETE FROM w WHERE id % 3 = 0", "REPLACE INTO w VALUES (7, 9007199254740994, 7)"});
  // Values that the leader does not touch must stay exactly as they are stored.
  run({"CREATE TABLE t (k PRIMARY KEY, v) WITHOUT ROWID", "INSERT INTO t VALUES (1, 1)",
       "ALTER TABLE t ADD COLUMN z TEXT DEFAULT 1.50", "INSERT INTO t VALUES (1e300, 1, 'x')"});
}

TEST_CASE("sqlite: keys that are just too large for an integer") {
  run({"CREATE TABLE w (id BIGINT PRIMARY KEY, v, r REAL) WITHOUT ROWID",
       "INSERT INTO w VALUES (9223372036854775808, 1, 1), (-9223372036854775808, 2, 2), "
       "(9223372036854775807, 3, 3)",
       "UPDATE w SET v = 4", "UPDATE w SET id = id - 1",
       "UPDATE w SET id = 9223372036854775808 WHERE id = (SELECT max(id) FROM w)",
       "DELETE FROM w WHERE id > 9223372036854775807"});
}

TEST_CASE("sqlite: 5 becomes 5.0") {
  run({"CREATE TABLE t (v, r REAL, k TEXT PRIMARY KEY) WITHOUT ROWID",
       "INSERT INTO t VALUES (5, 1.5, 'a')", "UPDATE t SET v = 5.0",
       "UPDATE t SET v = CAST(v AS INTEGER)"});
}

TEST_CASE("sqlite: generated columns") {
  run({"CREATE TABLE t (g AS (a * 2) VIRTUAL, id INTEGER PRIMARY KEY, a, s AS (a * 3) STORED, b)",
       "INSERT INTO t (a, b) VALUES (1, 'one'), (2, 'two')", "UPDATE t SET b = 'zwei' WHERE a = 2",
       "UPDATE t SET a = a + 1"});
  run({"CREATE TABLE t (g AS (2.5), a, s AS (a * 3) STORED, id INTEGER PRIMARY KEY, b)",
       "INSERT INTO t (a, b) VALUES (1, 'one')", "UPDATE t SET a = 2"});
  run({"CREATE TABLE t (g AS (a * 2) VIRTUAL, b, a PRIMARY KEY, c) WITHOUT ROWID",
       "INSERT INTO t (a, b, c) VALUES (1, 'one', 1.0), (2, 'two', 3)",
       "UPDATE t SET b = 'zwei' WHERE a = 2", "UPDATE t SET a = a + 10"});
}

TEST_CASE("sqlite: names that hide the row id") {
  run({"CREATE TABLE t (RowId TEXT, b)", "INSERT INTO t VALUES ('x', 1), ('y', 2)",
       "DELETE FROM t WHERE b = 1"});
  run({"CREATE TABLE t (rowid, oid, _rowid_, id INTEGER PRIMARY KEY)",
       "INSERT INTO t VALUES (1, 1, 1, 7), (1, 1, 1, 9)", "DELETE FROM t WHERE id = 7"});
  run({"CREATE TABLE t (rowid, oid, _rowid_)", "INSERT INTO t VALUES (1, 1, 1), (1, 1, 2)",
       "DELETE FROM t WHERE _rowid_ = 1"});
}

TEST_CASE("sqlite: columns that were added, renamed and dropped between changes") {
  run({"CREATE TABLE t (a INTEGER PRIMARY KEY, b)", "INSERT INTO t VALUES (1, 1), (2, 1)",
       "ALTER TABLE t ADD COLUMN d DEFAULT 7", "UPDATE t SET b = 2",
       "UPDATE t SET d = NULL WHERE a = 1", "DELETE FROM t WHERE a = 1"});
  run(
      {"CREATE TABLE t (a INTEGER PRIMARY KEY, b DEFAULT CURRENT_TIMESTAMP, c DEFAULT (12), d "
       "DEFAULT "
       "(random()))",
       "INSERT INTO t (a) VALUES (1), (2)", "UPDATE t SET d = 1", "UPDATE t SET b = 2",
       "DELETE FROM t"});
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a INTEGER PRIMARY KEY, b, c)",
                "INSERT INTO t VALUES (1, 1, 1), (2, 2, 2)"});
  run_together(engine, {"UPDATE t SET b = 5 WHERE a = 1", "ALTER TABLE t RENAME TO u",
                        "UPDATE u SET c = 6", "ALTER TABLE u RENAME COLUMN b TO bb",
                        "UPDATE u SET bb = 7", "ALTER TABLE u ADD COLUMN d DEFAULT 'x'",
                        "INSERT INTO u VALUES (3, 3, 3, 3)", "UPDATE u SET c = 1 WHERE a = 1",
                        "ALTER TABLE u DROP COLUMN bb", "UPDATE u SET d = d || 'y'"});
}

TEST_CASE("sqlite: defaults of added columns that are expressions, or of a STRICT table") {
  for (const char* definition :
       {"c DEFAULT (- -5)", "c DEFAULT (CAST('5' AS INTEGER))", "c DEFAULT -5", "c DEFAULT 'x'"}) {
    run({"CREATE TABLE t (a)", "INSERT INTO t VALUES (1), (2)",
         std::string("ALTER TABLE t ADD COLUMN ") + definition, "UPDATE t SET a = 3 WHERE a = 1",
         "UPDATE t SET c = NULL", "DELETE FROM t"});
  }
  run({"CREATE TABLE t (a ANY) STRICT", "INSERT INTO t VALUES (1)",
       "ALTER TABLE t ADD COLUMN c ANY DEFAULT '5'", "UPDATE t SET a = 2", "UPDATE t SET c = 5"});
}

TEST_CASE("sqlite: text behind a definition") {
  run({"CREATE TABLE t (a); ; -- a comment", "CREATE TABLE u (a); /* one that does not end",
       "\xEF\xBB\xBF INSERT INTO t VALUES (1)"});
}

TEST_CASE("sqlite: a trigger and a table of the same name") {
  run({"CREATE TABLE x (a)", "CREATE TRIGGER t AFTER INSERT ON x BEGIN SELECT 1; END",
       "CREATE TABLE t AS SELECT 1 AS a"});
  run({"CREATE TABLE x (a)", "CREATE TRIGGER t AFTER INSERT ON x BEGIN SELECT 1; END",
       "CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v)", "INSERT INTO t (v) VALUES (1)",
       "UPDATE t SET id = 100"});
}

TEST_CASE("sqlite: a trigger that is back because the transaction that dropped it has failed") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)", "CREATE TABLE log (k PRIMARY KEY, v) WITHOUT ROWID",
                "CREATE TRIGGER r AFTER INSERT ON t BEGIN INSERT INTO log VALUES (new.a, 1); END"});
  const Statement insert = statement("INSERT INTO t VALUES (random())");
  const Transaction fails = transaction(
      {statement("DROP TRIGGER r"), insert, statement("INSERT INTO absent VALUES (1)")});
  CHECK(engine.failure(fails).code == ErrorCode::sql_error);
  engine.apply(Batch{transaction({insert})});
  std::uint64_t index = 100;
  engine.commit(expect_value(prepare_batch(*engine, {fails, transaction({insert}), fails}, {})),
                {index, 1});
  CHECK(engine.value("SELECT count(*) FROM log") == integer(2));
}

TEST_CASE("sqlite: an index that SQLite has built wrong fails the statement, not the node") {
  TestEngine engine("sqlite");
  engine.detach_follower();
  expect_ok(
      engine->execute("CREATE TABLE t (a); INSERT INTO t VALUES (1); CREATE INDEX i ON t (\"z\"); "
                      "ALTER TABLE t ADD z"));
  const Error error = engine.failure("DELETE FROM t");
  CHECK(error.code == ErrorCode::sql_error);
  CHECK(error.message.contains("REINDEX"));
  engine.apply({"REINDEX", "DELETE FROM t"});
}

TEST_CASE("sqlite: copies are compared although a VIRTUAL column cannot be computed") {
  run({"CREATE TABLE t (a)", "INSERT INTO t VALUES ('{bad')",
       "ALTER TABLE t ADD COLUMN v AS (json_extract(a, '$.x'))", "INSERT INTO t VALUES ('{}')"});
}

TEST_CASE("sqlite: a table made of a SELECT goes along with its rows") {
  run({"CREATE TABLE t (a INT, b TEXT, c REAL, d)",
       "INSERT INTO t VALUES ('1', '2', '3', x'00'), ('z', 2, 1e300, NULL)",
       "CREATE TABLE u AS SELECT *, a + 1, c AS x, random() AS r FROM t",
       "UPDATE u SET a = 9 WHERE a = 'z'", "CREATE TABLE IF NOT EXISTS u AS SELECT 1"});
}

TEST_CASE("sqlite: what a definition changes in other tables") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE p (id INTEGER PRIMARY KEY)",
                "CREATE TABLE c (id INTEGER PRIMARY KEY, p REFERENCES p ON DELETE CASCADE)",
                "CREATE TABLE l (x)",
                "CREATE TRIGGER r AFTER DELETE ON c BEGIN INSERT INTO l VALUES (old.id); END",
                "INSERT INTO p VALUES (1), (2)", "INSERT INTO c VALUES (1, 1), (2, 2)"});
  CHECK(engine.failure("DROP TABLE p").code == ErrorCode::constraint_failed);
  run_together(engine,
               {"DELETE FROM p", "DROP TABLE p", "CREATE TABLE p (id INTEGER PRIMARY KEY, z)",
                "INSERT INTO p VALUES (1, 1)"});
  CHECK(engine.value("SELECT count(*) FROM l") == integer(2));
}

TEST_CASE("sqlite: AUTOINCREMENT goes on from the same number") {
  run({"CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v UNIQUE)",
       "INSERT INTO t (v) VALUES (1), (2)", "INSERT OR IGNORE INTO t (v) VALUES (1)",
       "DELETE FROM t", "INSERT INTO t (v) VALUES (5)",
       "UPDATE sqlite_sequence SET seq = 70 WHERE name = 't'", "DELETE FROM sqlite_sequence",
       "INSERT INTO t (v) VALUES (9)", "ALTER TABLE t RENAME TO u", "INSERT INTO u (v) VALUES (10)",
       "DROP TABLE u"});
}

TEST_CASE("sqlite: whatever clients write to sqlite_sequence") {
  run({"CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v)", "INSERT INTO t (v) VALUES (1)",
       "INSERT INTO sqlite_sequence (name, seq) VALUES ('t', 999)", "INSERT INTO t (v) VALUES (1)",
       "INSERT INTO sqlite_sequence VALUES (5, 5), (NULL, 1), (x'00', 'x')",
       "DELETE FROM sqlite_sequence WHERE seq = 5", "DELETE FROM sqlite_sequence WHERE name = 't'",
       "INSERT INTO t (v) VALUES (1)"});
  TestEngine engine("sqlite");
  engine.apply(
      {"CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v)", "INSERT INTO t (v) VALUES (1)"});
  run_together(engine,
               {"DELETE FROM t", "UPDATE sqlite_sequence SET seq = (SELECT max(id) FROM t)"});
  engine.apply({"INSERT INTO t (v) VALUES (1)"});
}

TEST_CASE(
    "sqlite: full-text tables are equal, and can be written to where they were only applied") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE VIRTUAL TABLE f USING fts5(t)", "INSERT INTO f VALUES ('one')",
                "INSERT INTO f VALUES ('two')"});
  run_together(engine, {"INSERT INTO f VALUES ('three')", "CREATE VIRTUAL TABLE g USING fts5(t)",
                        "INSERT INTO g VALUES ('x')", "INSERT INTO f VALUES ('four')",
                        "ALTER TABLE g RENAME TO h", "INSERT INTO h VALUES ('y')", "DROP TABLE f",
                        "CREATE VIRTUAL TABLE f USING fts5(t)", "INSERT INTO f VALUES ('new')"});
  engine.apply({"INSERT INTO h VALUES ('z')"});
  engine.check_follower();
  engine.lead_with_follower();
  engine.apply({"INSERT INTO h (h) VALUES ('integrity-check')",
                "INSERT INTO f (f) VALUES ('integrity-check')", "INSERT INTO h VALUES ('after')"});
  CHECK(engine.value("SELECT count(*) FROM h('after')") == integer(1));
}

TEST_CASE(
    "sqlite: two full-text tables that are written in either order, with failures in between") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE VIRTUAL TABLE f USING fts5(t)", "CREATE VIRTUAL TABLE g USING fts5(t)",
                "CREATE TABLE k (id INTEGER PRIMARY KEY)", "INSERT INTO k VALUES (1)"});
  const Statement into_f = statement("INSERT INTO f VALUES ('a b c')");
  const Statement into_g = statement("INSERT INTO g VALUES ('d e f')");
  std::uint64_t index = 100;
  for (int i = 0; i < 20; ++i) {
    PreparedBatch prepared = expect_value(
        prepare_batch(*engine,
                      {transaction({into_f, into_g}),
                       transaction({into_g, into_f, statement("INSERT INTO k VALUES (1)")}),
                       transaction({into_g, into_f})},
                      {}));
    CHECK_FALSE(prepared.outcome().transactions[1].has_value());
    engine.commit(std::move(prepared), {index++, 1});
  }
}

TEST_CASE("sqlite: row ids that SQLite draws by chance") {
  run({"CREATE TABLE t (v)", "INSERT INTO t (rowid, v) VALUES (9223372036854775807, 1)",
       "INSERT INTO t VALUES (2)",
       "INSERT INTO t VALUES (random()), (randomblob(9)), (CURRENT_TIMESTAMP)"});
}

TEST_CASE("sqlite: statistics are replicated") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a, b)", "CREATE INDEX i ON t (a)", "INSERT INTO t VALUES (1, 2)",
                "ANALYZE", "INSERT INTO sqlite_stat1 VALUES ('t', 'i', '9 9')",
                "CREATE VIEW s AS SELECT * FROM sqlite_stat1", "ALTER TABLE t RENAME TO u"});
  engine.apply({"DROP TABLE sqlite_stat1", "ANALYZE"});
}

TEST_CASE(
    "sqlite: AUTOINCREMENT numbers that were raised before a transaction that defines something "
    "fails") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v UNIQUE)",
                "INSERT INTO t (v) VALUES (1)"});
  const Transaction ignored = transaction({any_rows("INSERT OR IGNORE INTO t (v) VALUES (1)")});
  const Transaction fails =
      transaction({statement("CREATE TABLE u (a)"), statement("INSERT INTO absent VALUES (1)")});
  std::uint64_t index = 100;
  for (int i = 0; i < 3; ++i)
    engine.commit(expect_value(prepare_batch(*engine, {ignored, fails, ignored, fails}, {})),
                  {index++, 1});
}

TEST_CASE("sqlite: what a failed transaction has defined is gone on all nodes") {
  TestEngine engine("sqlite");
  engine.apply(
      {"CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v)", "INSERT INTO t (v) VALUES (1)"});
  const Transaction defines = transaction(
      {statement("INSERT INTO t (v) VALUES (2)"), statement("ALTER TABLE t ADD COLUMN w DEFAULT 5"),
       statement("UPDATE t SET w = 6"), statement("CREATE TABLE u AS SELECT * FROM t"),
       statement("INSERT INTO absent VALUES (1)")});
  const Transaction inserts = transaction({statement("INSERT INTO t (v) VALUES (3)")});
  std::uint64_t index = 100;
  for (int i = 0; i < 3; ++i) {
    PreparedBatch prepared =
        expect_value(prepare_batch(*engine, {inserts, defines, inserts, defines}, {}));
    CHECK_FALSE(prepared.outcome().transactions[1].has_value());
    CHECK(prepared.outcome().transactions[2].has_value());
    engine.commit(std::move(prepared), {index++, 1});
  }
  CHECK(engine.value("SELECT count(*) FROM t") == integer(7));
}

TEST_CASE("sqlite: large changes go along in parts") {
  TestEngine engine("sqlite");
  run_together(engine,
               {"CREATE TABLE t (a INTEGER PRIMARY KEY, v)",
                "INSERT INTO t WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 40) "
                "SELECT i, randomblob(1000000) FROM n",
                "CREATE TABLE u (a)", "UPDATE t SET v = randomblob(500000)", "DROP TABLE u"});
  const Batch batch{transaction({statement("UPDATE t SET v = randomblob(1000000)")})};
  PreparedBatch prepared = expect_value(prepare_batch(*engine, batch, {}));
  const std::vector<std::string> parts = take_changes(prepared);
  CHECK(parts.size() >= 20);
  for (const std::string& part : parts) CHECK(part.size() < 2'100'000);
}

}  // namespace
}  // namespace quorate::testing
