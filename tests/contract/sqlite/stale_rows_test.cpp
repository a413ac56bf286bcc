// Tests that a database is refused if its rows would change when they are written again.
#include "tests/contract/sqlite/foreign_files.hpp"

namespace quorate::testing {
namespace {

TEST_CASE("sqlite: rows that change when they are written again are refused, with a way out") {
  for (
      const char* sql : {
          R"(CREATE TABLE t (id INTEGER PRIMARY KEY, x, g AS ("e") STORED); INSERT INTO t VALUES (1, 1);
              CREATE INDEX i ON t (g); ALTER TABLE t ADD e DEFAULT 5)",
          R"(CREATE TABLE t (k TEXT, x, g AS ("e") STORED, PRIMARY KEY (x, k)) WITHOUT ROWID;
              INSERT INTO t VALUES ('a', 1), ('b', 2); ALTER TABLE t ADD e DEFAULT 5)",
          R"(CREATE TABLE t (id INTEGER PRIMARY KEY, g AS (id + 1) STORED); INSERT INTO t VALUES (1);
              PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, '+ 1', '+ 2'))",
          R"(CREATE TABLE t (a BLOB, x); INSERT INTO t VALUES (1, 1), ('1', 2); CREATE INDEX i ON t (a);
              PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'BLOB', 'TEXT'))",
      }) {
    INFO(std::string(sql));
    const TemporaryDirectory directory;
    const std::filesystem::path file = make(directory, sql);
    const std::string refusal = refusal_of(file);
    REQUIRE(refusal.contains("run: UPDATE"));
    SQLite::Database(file.string(), SQLite::OPEN_READWRITE)
        .exec(refusal.substr(refusal.find("UPDATE")));
    CHECK(refusal_of(file) == "");
  }
  check({
      {"CREATE TABLE t (a); INSERT INTO t VALUES (1); ALTER TABLE t ADD b TEXT DEFAULT true"},
      {R"(CREATE TABLE t (x, g AS ("e" || '') STORED); INSERT INTO t VALUES (1); ALTER TABLE t ADD e;
          INSERT INTO t VALUES (2, 'e'); CREATE UNIQUE INDEX i ON t (g) WHERE x = 1; PRAGMA writable_schema = ON;
          UPDATE sqlite_schema SET sql = replace(sql, 'STORED', 'STORED NOT NULL ON CONFLICT IGNORE'))",
       "written again"},
      {"CREATE TABLE t (a); INSERT INTO t VALUES (1); ALTER TABLE t ADD n NOT NULL DEFAULT (-NULL)",
       "holds NULL"},
      {R"(CREATE TABLE t (a BLOB PRIMARY KEY, x) WITHOUT ROWID; INSERT INTO t VALUES (1, 1), ('1', 2);
          PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'BLOB', 'INT'))",
       "written again"},
      {R"(CREATE TABLE t (a BLOB, j); INSERT INTO t VALUES (1, 'no JSON'); ALTER TABLE t ADD v AS (json(j));
          PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'BLOB', 'TEXT'))",
       "written again"},
      {R"(CREATE TABLE f_content (a BLOB); INSERT INTO f_content VALUES ('1');
          CREATE VIRTUAL TABLE f USING fts5 (a, content=f_content); PRAGMA writable_schema = ON;
          UPDATE sqlite_schema SET sql = replace(sql, 'a BLOB', 'a INT'))",
       "written again"},
      {R"(CREATE TABLE t (a INT PRIMARY KEY, x) WITHOUT ROWID;
          INSERT INTO t VALUES (9007199254740993, 1), (9007199254740992, 2);
          PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'INT', 'REAL'))",
       "same key"},
      {R"(CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT); PRAGMA writable_schema = ON;
          UPDATE sqlite_schema SET sql = replace(sql, ',seq)', ',seq TEXT)'))",
       "sqlite_sequence"},
      {R"(CREATE TABLE t (a INT, b REAL, c TEXT, d DATE, e); CREATE TABLE u (a ANY) STRICT;
          INSERT INTO t VALUES ('', '1x', 1, '2026-12-26', '1'), ('0x10', ' ', x'31', '1e', 1),
          ('-', 'Inf', NULL, '.', 1.0), ('1' || char(0) || 'x', 1e999, 1.5, '1 2', ''); INSERT INTO u VALUES ('1'))"},
      {R"(CREATE TABLE t (a BLOB, j); INSERT INTO t VALUES (1.0, '{'); ALTER TABLE t ADD v AS (json(j));
          PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'BLOB', 'INT'))",
       "written again"},
      {R"(CREATE TABLE t (a BLOB, j); INSERT INTO t VALUES ('1', '{'); ALTER TABLE t ADD v AS (json(j));
          PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'BLOB', '""'))",
       "written again"},
      {R"(CREATE TABLE typed (a INT COLLATE LOCALIZED, b NUMERIC AS (a * 1.0) STORED);
          INSERT INTO typed VALUES (-9223372036854775808.0), (9223372036854775808.0), (1e18), (-0.0), ('x'))"},
      // Only an index can tell that these two rows differ.
      {"CREATE TABLE t (a); INSERT INTO t VALUES (1); ALTER TABLE t ADD b REAL DEFAULT "
       "9007199254740993; "
       "CREATE UNIQUE INDEX i ON t (b); INSERT INTO t (a) VALUES (2)",
       "written again"},
  });
}

TEST_CASE(
    "sqlite: looking for such rows runs no trigger, and minds no row that cannot be written") {
  const TemporaryDirectory directory;
  const std::filesystem::path file = make(directory, R"(
      CREATE TABLE t (a REFERENCES gone, s AS (a || 'x') STORED, CHECK (a != 'old'));
      CREATE TABLE log (a); PRAGMA ignore_check_constraints = ON;
      INSERT INTO t VALUES ('{}'), ('old'), ('[]'); ALTER TABLE t ADD v AS (json(a));
      CREATE TRIGGER x AFTER UPDATE ON t BEGIN INSERT INTO log VALUES (1); END)");
  TestEngine engine("sqlite");
  expect_ok(engine->accept(file));
  CHECK(SQLite::Database(file.string()).execAndGet("SELECT count(*) FROM log").getInt() == 0);
}

TEST_CASE("sqlite: a column that is NOT NULL cannot give NULL to the rows that are there") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)", "ALTER TABLE t ADD m NOT NULL DEFAULT (-NULL)",
                "INSERT INTO t VALUES (1, 1)"});
  CHECK(engine.failure("ALTER TABLE t ADD n NOT NULL DEFAULT (-NULL)").code ==
        ErrorCode::forbidden_sql);
  engine.apply({"ALTER TABLE t ADD n NOT NULL DEFAULT 0"});
}

TEST_CASE("sqlite: a VIRTUAL column that fails for a row keeps no backup from being restored") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (j TEXT UNIQUE)", "INSERT INTO t VALUES ('{}'), ('')",
                "ALTER TABLE t ADD v TEXT AS (j ->> 'k')"});
  const std::filesystem::path file = engine.directory() / "backup";
  expect_value(engine->backup(file));
  CHECK(refusal_of(file) == "");
  // Nor does it hide an index that does not fit.
  check(
      {{R"(CREATE TABLE t (j TEXT); INSERT INTO t VALUES (''), ('{}'), ('{}'); CREATE INDEX i ON t (j);
             ALTER TABLE t ADD v TEXT AS (j ->> 'k'); ALTER TABLE t ADD z; PRAGMA writable_schema = ON;
             UPDATE sqlite_schema SET sql = replace(sql, 'INDEX', 'UNIQUE INDEX'))",
        "cannot be rebuilt: UNIQUE constraint failed: t.j."}});
}

TEST_CASE("sqlite: the rows of a table without row ids are not read from an unfit index") {
  check(
      {{R"(CREATE TABLE t (id INT PRIMARY KEY, a, b) WITHOUT ROWID; INSERT INTO t VALUES (1, 1, 5);
             CREATE INDEX i ON t (a); PRAGMA writable_schema = ON;
             UPDATE sqlite_schema SET sql = 'CREATE INDEX i ON t (a, b)' WHERE name = 'i')"},
       // The index lacks the row whose value would be converted.
       {R"(CREATE TABLE t (id PRIMARY KEY, a, b) WITHOUT ROWID; INSERT INTO t VALUES (1, '1', 5);
             CREATE INDEX i ON t (a) WHERE 0; PRAGMA writable_schema = ON;
             UPDATE sqlite_schema SET sql = replace(replace(sql, ' WHERE 0', ''), ' a,', ' a INT,'))",
        "change when they are written again"}});
}

TEST_CASE("sqlite: STORED columns are checked whatever keeps a row from being written") {
  for (const std::string obstacle : {
           R"sql(PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql =
               replace(sql, 'STORED', 'STORED, v TEXT AS (json(j)), w TEXT AS (v || "v")'))sql",
           "CREATE INDEX i ON t (app(a))",
           "PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'j ANY', 'j "
           "BLOB')",
       }) {
    const std::string sound =
        "CREATE TABLE t (a INT, j ANY, s INT AS (a + 1) STORED) STRICT; "
        "INSERT INTO t VALUES (1, '{'); " +
        obstacle;
    const std::string stale =
        sound +
        "; PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, '+ 1', '+ 2')";
    check({{sound.c_str()}, {stale.c_str(), "out of date"}});
  }
}

TEST_CASE("sqlite: a row that cannot be written hides no integer that would be rounded") {
  for (const std::string table : {"(d BLOB UNIQUE, j)", "(d BLOB, j PRIMARY KEY) WITHOUT ROWID",
                                  "(d, j, large BLOB AS (d) STORED)"}) {
    const auto with = [&table](const std::string& number) {
      return "CREATE TABLE t " + table + "; INSERT INTO t VALUES (" + number +
             ", 'x'), (9007199254740992.0, 'y'), (-1e18, 'z'), ('1e18 and more', ''); "
             "ALTER TABLE t ADD v TEXT AS (json(j)); PRAGMA writable_schema = ON; "
             "UPDATE sqlite_schema SET sql = replace(sql, 'BLOB', 'REAL')";
    };
    const std::string exact = with("9007199254740994.0");
    const std::string rounded = with("9007199254740993");
    check({{exact.c_str()}, {rounded.c_str(), "written again"}});
  }
}

TEST_CASE("sqlite: STORED columns that are up to date pass that check, however they are computed") {
  for (const char* columns : {
           "a, s AS (\"oid\" || a /* ) */ -- )\n) STORED",
           "a TEXT COLLATE NOCASE, s AS (a = 'x') STORED, u AS (a > 5) STORED",
           "a, id INTEGER PRIMARY KEY, s TEXT AS (id * 2) STORED CHECK (CAST(s AS INT) > 0)",
           "a, s AS (\"later\" || '(') STORED, later REAL AS (length(a))",
           "a, r REAL DEFAULT 1, s AS (r) STORED, u TEXT AS (typeof(s)) STORED",
           "a, s AS (CASE WHEN a THEN 1 END) STORED, \"true\" DEFAULT 7, u AS (true) STORED",
       }) {
    INFO(std::string(columns));
    TestEngine engine("sqlite");
    engine.apply({"CREATE TABLE t (" + std::string(columns) + ")",
                  "INSERT INTO t (a) VALUES ('X'), (10), (NULL)",
                  "ALTER TABLE t ADD end AS (json(a))"});
    const std::filesystem::path file = engine.directory() / "backup";
    expect_value(engine->backup(file));
    CHECK(refusal_of(file) == "");
  }
}

}  // namespace
}  // namespace quorate::testing
