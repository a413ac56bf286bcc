// Tests statements with which SQLite would damage a sound database.
#include <sqlite3.h>

#include "core/storage/prepared_batch.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

constexpr const char* kReplace = "REPLACE INTO t (v) VALUES ('old'), ('a'), ('b'), ('c')";

void create_tables(TestEngine& engine, const std::string& last_id) {
  engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v UNIQUE)",
                "CREATE TABLE child (id REFERENCES t)",
                "INSERT INTO t VALUES (1, 'old'), (" + last_id + ", 'last')"});
}

void check_sound(TestEngine& engine) {
  CHECK(engine.value("PRAGMA integrity_check") == text("ok"));
  engine.check_follower();
}

TEST_CASE("sqlite: replacing several rows cannot put random row ids out of order") {
  TestEngine engine("sqlite");
  SUBCASE("the statement reaches the last id") {
    create_tables(engine, "9223372036854775806");
  }
  SUBCASE("the table has it") {
    create_tables(engine, "9223372036854775807");
  }
  SUBCASE("it was there before the schema changed") {
    create_tables(engine, "9223372036854775807");
    engine.apply({"ALTER TABLE t ADD COLUMN w"});
  }
  SUBCASE("its deletion is rolled back") {
    create_tables(engine, "9223372036854775807");
    engine.failure(
        transaction({statement("DELETE FROM t"), statement("INSERT INTO t (v) VALUES (1)"),
                     statement("INSERT INTO absent VALUES (1)")}));
  }
  const Error error = engine.failure(kReplace);
  CHECK(error.code == ErrorCode::constraint_failed);
  CHECK(error.message.contains("largest row id"));
  CHECK(engine.value("SELECT count(*) FROM t") == integer(2));
  check_sound(engine);
}

TEST_CASE("sqlite: a table with the last row id takes other writes") {
  TestEngine engine("sqlite");
  create_tables(engine, "9223372036854775807");
  engine.apply({"INSERT INTO t (v) VALUES ('a'), ('b'), ('c')", "REPLACE INTO t (v) VALUES ('a')",
                "REPLACE INTO t VALUES (5, 'a'), (6, 'b'), (7, 'c')",
                "DELETE FROM t WHERE v = 'last'",
                "REPLACE INTO t VALUES (5000000000, 'a'), (6000000000, 'b')", kReplace});
  CHECK(engine.value("SELECT count(*) FROM t") == integer(4));
  check_sound(engine);
}

// Runs each text as its own transaction.
void check_sound_after(const std::vector<std::string>& sql) {
  TestEngine engine("sqlite");
  INFO(sql.back());
  for (const std::string& each : sql) engine.apply(Batch{transaction({any_rows(each)})});
  check_sound(engine);
}

TEST_CASE("sqlite: an upsert that may also replace cannot damage an index") {
  check_sound_after(
      {"CREATE TABLE t (a INTEGER PRIMARY KEY, b UNIQUE)", "INSERT INTO t VALUES (1, 2)",
       "REPLACE INTO t VALUES (1, 3) ON CONFLICT (b) DO NOTHING ON CONFLICT (b) DO NOTHING"});
  check_sound_after({"CREATE TABLE t (a INTEGER PRIMARY KEY, b UNIQUE)",
                     "INSERT INTO t VALUES (1, 2)",
                     "INSERT INTO t VALUES (1, 3) ON CONFLICT (b) DO NOTHING ON CONFLICT (b) DO "
                     "NOTHING ON CONFLICT DO UPDATE SET b = 4"});
  const std::string table =
      "CREATE TABLE t (a INTEGER PRIMARY KEY ON CONFLICT REPLACE, b UNIQUE, c UNIQUE ON CONFLICT "
      "IGNORE)";
  const std::string rows = "INSERT INTO t VALUES (1, 3, 3), (4, 1, 2)";
  const std::string upsert = "INSERT INTO t VALUES (1, 2, 2) ON CONFLICT (b) DO NOTHING";
  check_sound_after({table, rows, upsert});
  check_sound_after({table, rows, "CREATE VIEW v AS SELECT 1 AS a",
                     "CREATE TRIGGER g INSTEAD OF INSERT ON V BEGIN " + upsert + "; END",
                     "INSERT INTO v VALUES (1)"});
}

TEST_CASE(
    "sqlite: a foreign key that changes a row while it replaces another cannot damage an index") {
  check_sound_after(
      {"CREATE TABLE t (id INTEGER PRIMARY KEY, name UNIQUE, parent REFERENCES t ON DELETE SET "
       "NULL)",
       "CREATE INDEX i ON t (parent)", "INSERT INTO t VALUES (1, 'a', NULL), (2, 'b', 1)",
       "UPDATE OR REPLACE t SET name = 'a' WHERE id = 2"});
}

TEST_CASE("sqlite: a default that changes its type cannot damage an index") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)", "CREATE TABLE s (a INT) STRICT", "INSERT INTO s VALUES (1)",
                "ALTER TABLE t ADD b TEXT DEFAULT true", "INSERT INTO t (a) VALUES (1)",
                "ALTER TABLE t ADD c BOOLEAN DEFAULT true", "ALTER TABLE t ADD d TEXT DEFAULT 1.50",
                "ALTER TABLE t ADD e REAL DEFAULT 0", "ALTER TABLE s ADD b TEXT DEFAULT 5"});
  CHECK(engine.failure("ALTER TABLE s ADD c INT DEFAULT 'x'").code != ErrorCode::internal);
  // Later versions of SQLite convert it.
  if (sqlite3_libversion_number() < 3'041'000)
    CHECK(engine.failure("ALTER TABLE t ADD f TEXT DEFAULT true").code == ErrorCode::forbidden_sql);
  check_sound(engine);
}

TEST_CASE("sqlite: a default that would be rounded cannot damage an index") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)", "INSERT INTO t VALUES (1)"});
  for (const std::string value : {"9007199254740993", "9223372036854775807", "'-9007199254740993'",
                                  "(CAST(9007199254740993 AS INT))"}) {
    INFO(value);
    CHECK(engine.failure("ALTER TABLE t ADD b REAL DEFAULT " + value).code ==
          ErrorCode::forbidden_sql);
  }
  engine.apply({"ALTER TABLE t ADD b REAL DEFAULT 9007199254740992",
                "ALTER TABLE t ADD c REAL DEFAULT 9007199254740993.0",
                "ALTER TABLE t ADD d INT DEFAULT 9007199254740993", "CREATE INDEX i ON t (b, c, d)",
                "UPDATE t SET a = 2"});
  check_sound(engine);
}

TEST_CASE("sqlite: a column cannot take a name that an index uses for something else") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a, b)", "INSERT INTO t VALUES (1, 1)",
                "CREATE INDEX i ON t (a + true, a || \"z\") WHERE rowid > 0"});
  for (const std::string change :
       {"ADD \"true\" DEFAULT 5", "ADD z", "ADD rowid", "RENAME b TO rowid"}) {
    INFO(change);
    CHECK(engine.failure("ALTER TABLE t " + change).code == ErrorCode::forbidden_sql);
  }
  engine.apply({"ALTER TABLE t ADD y", "ALTER TABLE t RENAME a TO c", "ALTER TABLE t DROP b",
                "ALTER TABLE t RENAME TO u"});
  check_sound(engine);
}

TEST_CASE("sqlite: no change to a table changes what a name in a computed value means") {
  TestEngine engine("sqlite");
  engine.apply({R"(CREATE TABLE "t" (a, b, g AS ("e" || true || "q""q") STORED UNIQUE))",
                R"(CREATE INDEX "i" ON "t" ("a" DESC) WHERE "t".'oid' > 0 AND a != 'false')",
                R"(CREATE TABLE d (a, oid, "true", b, g AS (true)))",
                "CREATE INDEX j ON d (g) WHERE oid > 0", "INSERT INTO t VALUES (1, 1)",
                "INSERT INTO d VALUES (1, 0, 5, 1)"});
  for (const std::string change : {"t ADD E", "t ADD [true]", "t ADD 'q\"q'", "t ADD oid",
                                   "t RENAME b TO \"true\"", "d DROP oid", "d DROP \"true\""}) {
    INFO(change);
    CHECK(engine.failure("ALTER TABLE " + change).code == ErrorCode::forbidden_sql);
  }
  for (const std::string change : {"t ADD t", "t ADD i", "t ADD q", "t ADD \"desc\"",
                                   "t ADD \"false\"", "d RENAME oid TO c", "d DROP b"})
    engine.apply({"ALTER TABLE " + change});
  engine.apply({"UPDATE t SET a = 2", "UPDATE d SET a = 2"});
  check_sound(engine);
}

TEST_CASE("sqlite: a column that is computed with cannot be renamed to a constant") {
  TestEngine engine("sqlite");
  engine.apply({R"(CREATE TABLE t (a, b, c, g AS (CAST("lower"(a) AS "text") COLLATE "nocase")))",
                "CREATE INDEX i ON t (a) WHERE a IN (b)", "INSERT INTO t VALUES (2, 2, 2)"});
  CHECK(engine.failure("ALTER TABLE t RENAME b TO true").code == ErrorCode::forbidden_sql);
  for (const std::string change : {"RENAME c TO true", "ADD lower", "ADD text", "ADD nocase"})
    engine.apply({"ALTER TABLE t " + change});
  check_sound(engine);
}

TEST_CASE("sqlite: a string whose quotes decide on its collation is not computed with") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a, b)", R"(CREATE INDEX i ON t (a) WHERE b IN ("x", "y"))",
                R"(CREATE INDEX j ON "t" ("a" COLLATE "nocase") WHERE "t"."b" IN ('x'))"});
  for (const char* sql : {R"(CREATE INDEX k ON t (a) WHERE b IN ("x" COLLATE NOCASE))",
                          R"(CREATE TABLE u (a, g AS (a IN ("x" COLLATE NOCASE)) STORED))"}) {
    const auto both = transaction({statement(sql), statement("ALTER TABLE t RENAME a TO c")});
    CHECK(engine.failure(both).code == ErrorCode::forbidden_sql);
  }
}

TEST_CASE("sqlite: a quote in the name of a parameter hides nothing from the checks") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  Statement index = statement("CREATE INDEX i ON t ($a::b(') IN (), json_array(a))");
  index.parameters.named = {{"a::b(')", integer(1)}};
  CHECK(engine.failure(transaction({index})).message.contains("builds JSON"));
}

TEST_CASE("sqlite: a comment cannot swallow a constraint when a column is added or dropped") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (id INTEGER, a, PRIMARY KEY (id)\n)", "INSERT INTO t VALUES (7, 1)",
                "CREATE TABLE d (id INTEGER, a, -- one, two\n b, PRIMARY KEY (id),\n CHECK (1))",
                "INSERT INTO d VALUES (7, 1, 1)"});
  // Later versions of SQLite may get it right.
  if (sqlite3_libversion_number() < 3'041'000) {
    CHECK(engine.failure("ALTER TABLE t ADD b TEXT -- note").code == ErrorCode::forbidden_sql);
    CHECK(engine.failure("ALTER TABLE d DROP b").code == ErrorCode::forbidden_sql);
  }
  CHECK(engine.value("SELECT t.id + d.id FROM t, d") == integer(14));
  engine.apply({"ALTER TABLE t ADD /* a, b */ c DEFAULT ('(,') CHECK (c IN ('(,', 2)); -- note",
                "CREATE TABLE u (a CHECK (a != \"x\"), b /* , */, -- c\n c, UNIQUE (a) CHECK (1))",
                "ALTER TABLE u DROP b", "ALTER TABLE u DROP COLUMN c",
                "ALTER TABLE u ADD \"drop\""});
  check_sound(engine);
}

TEST_CASE("sqlite: a default that changes its type in a restored table makes no row go away") {
  TestEngine engine("sqlite");
  engine.detach_follower();
  expect_ok(
      engine->execute("CREATE TABLE t (a); INSERT INTO t VALUES (1); "
                      "ALTER TABLE t ADD b REAL DEFAULT 9007199254740993"));
  engine.reopen();
  engine.apply({"CREATE UNIQUE INDEX i ON t (b)", "INSERT INTO t (a) VALUES (2)"});
  auto prepared = expect_value(
      prepare_batch(*engine, {transaction({statement("UPDATE t SET a = 3 WHERE a = 1")})}, {}));
  const auto changes = prepared.next_chunk(1'000'000);
  REQUIRE(!changes);
  CHECK(changes.error().code == ErrorCode::replica_mismatch);
}

TEST_CASE("sqlite: indexes and generated columns cannot build JSON") {
  TestEngine engine("sqlite");
  engine.apply(
      {"CREATE TABLE t (a DEFAULT (json_array()), g AS (json(a)) STORED, "
       "n AS (json_array_length(a)) CHECK (json_quote(a) != 'json_set('))",
       "CREATE INDEX i ON t (json_extract(g, '$.a'))",
       "CREATE VIEW v AS SELECT json_object('a', a) FROM t"});
  for (const char* sql :
       {"CREATE UNIQUE INDEX j ON t (json_array(a))", "CREATE INDEX j ON t (\"JSON_quote\" (g))",
        "CREATE INDEX j ON t (a) WHERE [json_set]/**/('{}', '$.a', a) > ''",
        "CREATE INDEX j ON t (subtype(a))", "ALTER TABLE t ADD v AS (('') || json_object('a', a))",
        "CREATE TABLE u (a, s AS(nullif(json_array(a), '[]')) STORED NOT NULL)"}) {
    INFO(sql);
    CHECK(engine.failure(sql).code == ErrorCode::forbidden_sql);
  }
}

TEST_CASE("sqlite: a whole number from a VIRTUAL column counts as it is stored") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE s (r REAL, v REAL AS (r), w AS (v))", "INSERT INTO s VALUES (1)",
                "CREATE TABLE d (x, half AS (x / 2) STORED)", "CREATE INDEX i ON d (x || '')",
                "CREATE TABLE u (x)", "CREATE UNIQUE INDEX j ON u (x || '')",
                "INSERT INTO u VALUES (1)",
                "CREATE TABLE n (x, y AS (nullif(x / 2, 0)) NOT NULL)"});
  engine.apply({"INSERT INTO d SELECT v FROM s"});
  engine.apply({"INSERT INTO d SELECT w FROM s"});
  // SQLite does not tell that these read a VIRTUAL column.
  engine.apply({"CREATE TABLE other (v)", "CREATE VIRTUAL TABLE f USING fts5 (v, content = s)",
                "CREATE TABLE p (r, v REAL AS (r), g AS (v) STORED)",
                "CREATE TRIGGER copy AFTER INSERT ON p BEGIN INSERT INTO d VALUES (new.g); END"});
  for (const char* sql : {"INSERT INTO d SELECT v FROM other FULL JOIN s USING (v)",
                          "INSERT INTO d SELECT v FROM f", "INSERT INTO p VALUES (1)"})
    engine.apply({sql});
  CHECK(engine.value("SELECT count(*) FROM d WHERE half != x / 2") == integer(0));
  engine.check_follower();
  // Later versions of SQLite may store 1.0, which does fit.
  for (const std::string table : {"u", "n"}) {
    INFO(table);
    auto prepared = expect_value(prepare_batch(
        *engine, {transaction({statement("INSERT INTO " + table + " SELECT v FROM s")})}, {}));
    const auto changes = prepared.next_chunk(1'000'000);
    if (!changes) CHECK(changes.error().code == ErrorCode::replica_mismatch);
    CHECK((!changes || engine.value("SELECT typeof(x) FROM d") == text("real")));
  }
  engine.apply({"DELETE FROM d"});
  CHECK(engine.value("SELECT count(*) FROM u") == integer(1));

  engine.apply({"CREATE TABLE t (a, v REAL AS (a), g AS (v) STORED)", "CREATE INDEX k ON t (g)"});
  CHECK(engine.failure("CREATE INDEX l ON t (g || '')").code == ErrorCode::forbidden_sql);
}

TEST_CASE("sqlite: no table with a generated and a REAL column makes another row go away") {
  const std::vector<std::vector<std::string>> cases{
      {"CREATE TABLE d (id INTEGER PRIMARY KEY, x, v TEXT AS (x), r REAL)",
       "INSERT INTO d (id, r) VALUES (2, 1) ON CONFLICT (id) DO UPDATE SET x = excluded.r"},
      {"CREATE TABLE d (id PRIMARY KEY, x, v TEXT AS (x), r REAL) WITHOUT ROWID",
       "INSERT INTO d (id, r) VALUES (2, 1) ON CONFLICT (id) DO UPDATE SET x = excluded.r"},
      // A row is added, too, and the changes cannot tell that it is new.
      {"CREATE TABLE d (id INTEGER PRIMARY KEY, x, v TEXT AS (x), r REAL)",
       "REPLACE INTO d (id, x, r) VALUES (9, 9, 0), (2, 0, 1) ON CONFLICT (id) DO UPDATE SET x = "
       "excluded.r"},
      {"CREATE TABLE d (v AS (1), id PRIMARY KEY, x, r REAL) WITHOUT ROWID",
       "INSERT INTO d (id, x, r) VALUES (9007199254740992.0, 9, 0), (2, 0, 1) ON CONFLICT (id) DO "
       "UPDATE SET x = excluded.r"},
      // Both keys are rounded to the same REAL.
      {"CREATE TABLE d (v AS (1), id PRIMARY KEY, x, r REAL) WITHOUT ROWID",
       "INSERT INTO d (id, x) VALUES (9007199254740993, 70), (9007199254740992.0, 80)",
       "INSERT INTO d (id, r) VALUES (9007199254740992.0, -66) ON CONFLICT (id) DO UPDATE SET x = "
       "excluded.r"},
      {"CREATE TABLE d (id INTEGER PRIMARY KEY, x)",
       "CREATE TABLE s (r, v REAL AS (r) STORED, g AS (v))",
       "CREATE TRIGGER t AFTER INSERT ON s BEGIN INSERT INTO d VALUES (4, new.g); END",
       "INSERT INTO s VALUES (1)"}};
  for (const std::vector<std::string>& steps : cases) {
    INFO(steps.front());
    TestEngine engine("sqlite");
    for (std::size_t i = 0; i + 1 < steps.size(); ++i) engine.apply({steps[i]});
    engine.apply({"CREATE UNIQUE INDEX i ON d (x || '')",
                  "INSERT INTO d (id, x) VALUES (1, 1), (2, 2), (3, 3)"});
    // Rows that take each other's place, or are replaced, are no loss.
    engine.apply({"UPDATE d SET x = -x", "UPDATE d SET x = 4 + x", "DELETE FROM d WHERE id = 2",
                  "REPLACE INTO d (id, x) VALUES (2, 2), (1, 1)"});
    // The index is gone when the batch ends, but not when the row is applied.
    auto prepared = expect_value(prepare_batch(
        *engine, {transaction({statement(steps.back()), statement("DROP INDEX i")})}, {}));
    const auto changes = prepared.next_chunk(1'000'000);
    if (!changes) CHECK(changes.error().code == ErrorCode::replica_mismatch);
    // Later versions of SQLite may get these right.
    if (sqlite3_libversion_number() < 3'041'000) CHECK_FALSE(changes.has_value());
  }
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (r, g REAL AS (r) STORED, x AS (g) STORED)"});
  const auto briefly =
      transaction({statement("CREATE INDEX b ON t (x || '')"), statement("DROP INDEX b")});
  CHECK(engine.failure(briefly).code == ErrorCode::forbidden_sql);
  CHECK(engine.failure("CREATE INDEX i ON t (x || '')").code == ErrorCode::forbidden_sql);
}

TEST_CASE("sqlite: a sequence that is removed is no displaced row") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE s (id INTEGER PRIMARY KEY AUTOINCREMENT, r REAL, v AS (r))",
                "INSERT INTO s (r) VALUES (1)"});
  engine.apply({"INSERT INTO s (r) VALUES (2)", "DELETE FROM sqlite_sequence"});
  engine.check_follower();
}

TEST_CASE("sqlite: changes are applied even if an index does not fit its table") {
  TestEngine leader("sqlite");
  TestEngine other("sqlite");
  leader.detach_follower();
  other.detach_follower();
  const std::string table =
      "CREATE TABLE t (a); INSERT INTO t VALUES (1), (2); CREATE INDEX i ON t (a + true);";
  expect_ok(leader->execute(table + "ALTER TABLE t ADD \"true\" DEFAULT 5; REINDEX"));
  expect_ok(other->execute(table + "ALTER TABLE t ADD \"true\" DEFAULT 5"));
  PreparedBatch prepared = expect_value(
      prepare_batch(*leader, {transaction({statement("DELETE FROM t WHERE rowid = 1")})}, {}));
  // SQLite finds the row's entry in an index on an expression, even if its value is out of date.
  for (const std::string& part : take_changes(prepared))
    CHECK(expect_value(other->apply(part)).rows == 0);
  other->rollback();
}

TEST_CASE("sqlite: a row that vanishes under an upsert does not count as damage") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a, b UNIQUE, c)",
                "INSERT INTO t VALUES (1, 2.5, 3), ('a', 1, 3), (1, 4, 1)",
                "CREATE TRIGGER g AFTER DELETE ON t BEGIN INSERT INTO t VALUES (4, old.b, 1); END",
                "CREATE TRIGGER h BEFORE UPDATE ON t BEGIN DELETE FROM t WHERE c = 3; END"});
  const Transaction upsert = transaction(
      {statement("INSERT INTO t SELECT a, a, a FROM t WHERE 1 ON CONFLICT DO UPDATE SET c = 1")});
  const Transaction other = transaction({statement("INSERT INTO t (a) VALUES (9)")});
  PreparedBatch prepared =
      expect_value(prepare_batch(*engine, {other, upsert, other, upsert, other}, {}));
  CHECK(prepared.outcome().transactions[3].error().code == ErrorCode::sql_error);
  engine.commit(std::move(prepared), {100, 1});
  CHECK(engine.value("SELECT count(*) FROM t WHERE a = 9") == integer(3));
  check_sound(engine);
}

TEST_CASE("sqlite: copying a whole table cannot put text into a STRICT column of BLOBs") {
  for (const std::string options : {"STRICT", "STRICT, WITHOUT ROWID"}) {
    TestEngine engine("sqlite");
    engine.apply({"CREATE TABLE a (k INT PRIMARY KEY, x ANY) " + options,
                  "CREATE TABLE b (k INT PRIMARY KEY, x blob) " + options,
                  "INSERT INTO a VALUES (1, 't')"});
    CHECK(engine.failure("INSERT INTO b SELECT * FROM a").code == ErrorCode::constraint_failed);
    engine.apply({"UPDATE a SET x = x'00'", "INSERT INTO b SELECT * FROM a", "UPDATE b SET k = 2"});
    check_sound(engine);
  }
}

TEST_CASE("sqlite: an ignored row that takes the last id does not make the disk seem full") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v UNIQUE)",
                "INSERT INTO t VALUES (1, 1)"});
  const Error error =
      engine.failure("INSERT OR IGNORE INTO t VALUES (9223372036854775807, 1), (NULL, 2)");
  CHECK(error.code == ErrorCode::constraint_failed);
}

TEST_CASE("sqlite: an option of the trigram tokenizer needs a value") {
  TestEngine engine("sqlite");
  for (const std::string tokenizer : {"trigram", "porter trigram"}) {
    CHECK(engine
              .failure("CREATE VIRTUAL TABLE f USING fts5 (a, tokenize = '" + tokenizer +
                       " case_sensitive')")
              .code == ErrorCode::sql_error);
  }
}

}  // namespace
}  // namespace quorate::testing
