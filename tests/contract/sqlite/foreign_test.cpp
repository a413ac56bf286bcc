// Tests databases created by other programs. Each is either usable as a cluster's data or rejected
// beforehand.
#include <SQLiteCpp/Database.h>
#include <sqlite3.h>

#include <fstream>

#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

int compare_texts(void*, int size, const void* one, int other_size, const void* other) {
  return std::string_view(static_cast<const char*>(one), static_cast<std::size_t>(size))
      .compare({static_cast<const char*>(other), static_cast<std::size_t>(other_size)});
}

void return_argument(sqlite3_context* context, int, sqlite3_value** values) {
  sqlite3_result_value(context, values[0]);
}

// Creates a database as a program with its own collation and function would.
std::filesystem::path make(const TemporaryDirectory& directory, const std::string& sql) {
  const std::filesystem::path file = directory.path() / "foreign.db";
  SQLite::Database database(file.string(), SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE);
  sqlite3_create_collation(database.getHandle(), "LOCALIZED", SQLITE_UTF8, nullptr, compare_texts);
  sqlite3_create_function(database.getHandle(), "app", 1, SQLITE_UTF8 | SQLITE_DETERMINISTIC,
                          nullptr, return_argument, nullptr, nullptr);
  database.exec(sql);
  return file;
}

// Returns the reason why the file is rejected, or an empty string if it was restored and could be
// used.
std::string refusal_of(const std::filesystem::path& file) {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE present (id INTEGER PRIMARY KEY)"});
  if (const Result<void> accepted = engine->accept(file); !accepted) {
    CHECK(accepted.error().code != ErrorCode::io_error);
    CHECK(accepted.error().code != ErrorCode::internal);
    CHECK(engine.value("SELECT count(*) FROM present") == integer(0));
    return accepted.error().message;
  }
  ClusterMeta meta = test_meta("n1");
  meta.applied = {.index = 1, .term = 1};
  expect_ok(engine->make_snapshot_of(file, meta, {{"k", 3'600'000'000, "o"}}));
  engine.detach_follower();
  expect_ok(engine->restore(file));
  engine.apply({"CREATE TABLE later (id INTEGER PRIMARY KEY, v)",
                "INSERT INTO later (v) VALUES (1)", "CREATE TABLE copied AS SELECT * FROM later"});
  expect_value(expect_value(engine->open_reader())->describe_tables("", Deadline::max()));
  CHECK(engine.content().tables.at("later").rows == 1);
  CHECK(expect_value(engine->find_outcome("k")) == "o");
  engine.reopen();
  expect_ok(engine->check_health());
  return "";
}

struct Foreign {
  const char* sql;
  // Part of the expected error message. Empty if the database is accepted.
  const char* refusal = "";
};

void check(const std::vector<Foreign>& databases) {
  for (const Foreign& database : databases) {
    INFO(std::string(database.sql));
    const TemporaryDirectory directory;
    const std::string refusal = refusal_of(make(directory, database.sql));
    INFO("refusal: " << refusal);
    CHECK(refusal.empty() == std::string_view(database.refusal).empty());
    CHECK(refusal.contains(database.refusal));
  }
}

TEST_CASE("sqlite: collations and functions that only another program has") {
  check({
      {"CREATE TABLE t (a TEXT COLLATE LOCALIZED); INSERT INTO t VALUES ('x'), ('y')"},
      {"CREATE TABLE t (a); CREATE INDEX i ON t (a COLLATE LOCALIZED); INSERT INTO t VALUES ('x'), "
       "('y')",
       "LOCALIZED"},
      {"CREATE TABLE t (a COLLATE LOCALIZED PRIMARY KEY) WITHOUT ROWID; INSERT INTO t VALUES "
       "('x'), ('y')",
       "LOCALIZED"},
      {"CREATE TABLE t (a); CREATE INDEX i ON t (app(a)); INSERT INTO t VALUES (1), (2)"},
      // It does not keep the other indexes from being checked.
      {"CREATE TABLE t (a); CREATE INDEX i ON t (app(a)); CREATE INDEX j ON t (a) WHERE 0; "
       "INSERT INTO t VALUES ('{'); PRAGMA writable_schema = ON; "
       "UPDATE sqlite_schema SET sql = 'CREATE INDEX j ON t (json(a))' WHERE name = 'j'",
       "cannot be rebuilt: malformed JSON"},
      {"CREATE TABLE t (a, b AS (app(a))); INSERT INTO t (a) VALUES (1), (2)", "app"},
      {"CREATE TABLE t (a, b AS (app(a)) STORED); INSERT INTO t (a) VALUES (1), (2)"},
      {"CREATE TABLE t (a, b AS (a) STORED); CREATE INDEX i ON t (app(a)); INSERT INTO t VALUES "
       "(1)",
       "cannot be checked"},
      {"CREATE TABLE t (a, b AS (a) STORED, c AS (app(a)) STORED); INSERT INTO t VALUES (1)",
       "cannot be checked"},
      {"CREATE TABLE t (a CHECK (app(a))); INSERT INTO t (a) VALUES (1), (2)"},
      {"CREATE TABLE t (a); CREATE TRIGGER x AFTER INSERT ON t BEGIN SELECT app(1); END"},
      {"CREATE VIEW v AS SELECT app(1); CREATE VIEW w AS SELECT * FROM gone"},
      // Stands for a row that was valid when it was inserted.
      {"CREATE TABLE t (until CHECK (until > CURRENT_TIMESTAMP)); PRAGMA ignore_check_constraints "
       "= ON; "
       "INSERT INTO t VALUES ('2000-01-01')"},
  });
}

TEST_CASE("sqlite: names that belong to the cluster, in every kind of object") {
  const char* belongs = "belong to the cluster";
  check({
      {"CREATE VIEW _cluster_meta AS SELECT 1", belongs},
      {"CREATE VIEW _cluster_keys AS SELECT 1", belongs},
      {"CREATE TABLE t (a); CREATE INDEX _cluster_meta ON t (a)", belongs},
      {"CREATE TABLE _cluster_spies (a)", belongs},
      {"CREATE TABLE _cluster_meta (id INTEGER PRIMARY KEY); INSERT INTO _cluster_meta VALUES (1); "
       "CREATE TABLE t (a REFERENCES _cluster_meta); INSERT INTO t VALUES (1)",
       "foreign key"},
      {"CREATE TABLE _cluster_meta (a); CREATE TABLE _cluster_keys (a); CREATE TABLE t (a); "
       "CREATE VIEW v AS SELECT * FROM _cluster_meta; "
       "CREATE TRIGGER x AFTER DELETE ON _cluster_meta BEGIN INSERT INTO t VALUES (1); END; "
       "CREATE TRIGGER y AFTER INSERT ON _cluster_keys BEGIN INSERT INTO t VALUES (1); END"},
  });
}

TEST_CASE("sqlite: formats of the file") {
  check({
      {"PRAGMA page_size = 512; CREATE TABLE t (a); INSERT INTO t VALUES (randomblob(100000))"},
      {"PRAGMA page_size = 65536; CREATE TABLE t (a); INSERT INTO t VALUES (randomblob(100000))"},
      {"PRAGMA auto_vacuum = FULL; CREATE TABLE t (a); INSERT INTO t VALUES (randomblob(100000)); "
       "DELETE "
       "FROM t"},
      {"PRAGMA journal_mode = WAL; CREATE TABLE t (a); INSERT INTO t VALUES (1)"},
      {"PRAGMA user_version = 7; PRAGMA application_id = 9"},
      // More than the 64 MiB that clients may write.
      {"CREATE TABLE t (a); INSERT INTO t VALUES (zeroblob(70000000))"},
      {"PRAGMA encoding = 'UTF-16le'; CREATE TABLE t (a); INSERT INTO t VALUES ('x')", "UTF-16le"},
  });
  const TemporaryDirectory directory;
  const std::filesystem::path file = make(directory, "CREATE TABLE t (a)");
  for (const int version : {18, 19}) {
    std::fstream(file, std::ios::in | std::ios::out | std::ios::binary).seekp(version).put(9);
    CHECK(refusal_of(file).contains("format"));
  }
}

TEST_CASE("sqlite: schemas that no statement could have made") {
  const std::string written =
      "PRAGMA writable_schema = ON; CREATE TABLE t (a); CREATE TABLE u (a); ";
  const auto module = [&](const std::string& definition) {
    return written +
           "INSERT INTO sqlite_schema VALUES ('table', 'x', 'x', 0, 'CREATE VIRTUAL TABLE x "
           "USING " +
           definition + "')";
  };
  const auto renamed = [&](const std::string& name) {
    return written + "UPDATE sqlite_schema SET name = '" + name + "', tbl_name = '" + name +
           "', sql = 'CREATE TABLE " + name + " (a)' WHERE name = 'u'";
  };
  const std::string spatial = module("spatialite(a)");
  const std::string node_table = module("dbstat");
  const std::string tokenizer = module("fts4(a, tokenize=mozporter)");
  const std::string schema = renamed("sqlite_schema");
  const std::string master = renamed("sqlite_master");
  const std::string damaged =
      written + "UPDATE sqlite_schema SET sql = 'CREATE TABLE t (a' WHERE name = 't'";
  const std::string sequence =
      written +
      "CREATE TABLE s (id INTEGER PRIMARY KEY AUTOINCREMENT); INSERT INTO s VALUES (1); "
      "UPDATE sqlite_schema SET sql = 'CREATE TABLE sqlite_sequence(x)' WHERE name = "
      "'sqlite_sequence'";
  const std::string statistics =
      written + "CREATE TABLE sqlite_stat1 (x); INSERT INTO sqlite_stat1 VALUES (1)";
  check({
      {spatial.c_str(), "spatialite"},
      {node_table.c_str(), "dbstat"},
      {tokenizer.c_str(), "mozporter"},
      {schema.c_str(), "sqlite_schema"},
      {master.c_str(), "x"},
      {damaged.c_str(), "malformed"},
      {sequence.c_str(), "no such column"},
      {statistics.c_str()},
      {"CREATE TABLE t (a); CREATE INDEX i ON t (a); INSERT INTO t VALUES (1); ANALYZE; "
       "UPDATE sqlite_stat1 SET stat = 'nonsense -1 99999999999999999999', idx = 'gone'"},
      {"CREATE TABLE \"\" (a); INSERT INTO \"\" VALUES (1); CREATE TABLE \"a\"\"b;--\" "
       "(\"x\"\"y\")"},
      {"CREATE TABLE w (rowid, _rowid_, oid, PRIMARY KEY (oid DESC, rowid)) WITHOUT ROWID; "
       "INSERT INTO w VALUES (1, 2, 3)"},
      {"CREATE TABLE v (rowid, _rowid_, oid)", "row id"},
      {"CREATE TABLE t (a, s AS (hex(a)) STORED); INSERT INTO t VALUES ('{'); PRAGMA "
       "writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'hex', 'json')",
       "malformed JSON"},
      {"CREATE TABLE t (a); PRAGMA writable_schema = ON; UPDATE sqlite_schema SET name = 'T'",
       "t is listed as T"},
  });
}

TEST_CASE("sqlite: a table whose key has its columns in another order is no damage") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE w (a, b, c, PRIMARY KEY (c, a)) WITHOUT ROWID",
                "INSERT INTO w VALUES (1, 2, 3)"});
  const std::filesystem::path file = engine.directory() / "snapshot";
  expect_value(engine->snapshot(file));
  TestEngine other("sqlite", "n2");
  other.detach_follower();
  expect_ok(other->restore(file));
  CHECK(other.content() == engine.content());
}

TEST_CASE("sqlite: an index that does not fit its table is built anew") {
  const TemporaryDirectory directory;
  const std::filesystem::path file =
      make(directory,
           "CREATE TABLE t (a); INSERT INTO t VALUES (1); CREATE INDEX i ON t "
           "(\"z\"); ALTER TABLE t ADD COLUMN z");
  const auto verdict = [&file] {
    return SQLite::Database(file.string()).execAndGet("PRAGMA integrity_check").getString();
  };
  CHECK(verdict() != "ok");
  TestEngine engine("sqlite");
  expect_ok(engine->accept(file));
  CHECK(verdict() == "ok");
}

TEST_CASE("sqlite: the indexes of a database that is taken over in place are built anew, too") {
  const TemporaryDirectory directory;
  const std::filesystem::path file =
      make(directory,
           "CREATE TABLE t (a); INSERT INTO t VALUES (1); CREATE INDEX i ON t "
           "(\"z\"); ALTER TABLE t ADD COLUMN z");
  const auto engine = expect_value(open_engine("sqlite", {.uri = file.string()}));
  expect_ok(engine->check_foreign());
  expect_ok(engine->write_meta(test_meta("n1")));
  CHECK(SQLite::Database(file.string()).execAndGet("PRAGMA integrity_check").getString() == "ok");
}

TEST_CASE("sqlite: rows that change when they are written again are refused, with a way out") {
  for (
      const char* sql : {
          R"(CREATE TABLE t (id INTEGER PRIMARY KEY, x, g AS ("e") STORED); INSERT INTO t VALUES (1, 1);
              CREATE INDEX i ON t (g); ALTER TABLE t ADD e DEFAULT 5)",
          R"(CREATE TABLE t (k TEXT, x, g AS ("e") STORED, PRIMARY KEY (x, k)) WITHOUT ROWID;
              INSERT INTO t VALUES ('a', 1), ('b', 2); ALTER TABLE t ADD e DEFAULT 5)",
          R"(CREATE TABLE t (id INTEGER PRIMARY KEY, g AS (id + 1) STORED); INSERT INTO t VALUES (1);
              PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, '+ 1', '+ 2'))",
          "CREATE TABLE t (a); INSERT INTO t VALUES (1); ALTER TABLE t ADD b TEXT DEFAULT true",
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

TEST_CASE("sqlite: duplicates that a unique index lacks are named in the refusal") {
  check({{R"(CREATE TABLE t (a); CREATE INDEX i ON t (a) WHERE a > 5; INSERT INTO t VALUES (1), (1);
             PRAGMA writable_schema = ON;
             UPDATE sqlite_schema SET sql = 'CREATE UNIQUE INDEX i ON t (a)' WHERE name = 'i')",
          "UNIQUE constraint failed: t.a."}});
}

TEST_CASE("sqlite: what ordinary statements leave behind is no damage") {
  const TemporaryDirectory directory;
  const std::filesystem::path file =
      make(directory,
           "CREATE TABLE t (a ANY, b ANY) STRICT; INSERT INTO t VALUES (1, 'x'); PRAGMA "
           "writable_schema = ON; "
           "UPDATE sqlite_schema SET sql = replace(sql, 'b ANY', 'b INTEGER'); PRAGMA "
           "writable_schema = OFF; "
           "CREATE TABLE texts (a); INSERT INTO texts VALUES ('one'); "
           "CREATE VIRTUAL TABLE found USING fts4 (a, content=texts); CREATE VIRTUAL TABLE areas "
           "USING rtree (id, a, b); "
           "INSERT INTO areas VALUES (1, 1, 2); DELETE FROM areas_rowid");
  CHECK(SQLite::Database(file.string()).execAndGet("PRAGMA quick_check").getString() ==
        "non-INTEGER value in t.b");
  CHECK(refusal_of(file).empty());

  const auto source = expect_value(open_engine("sqlite", {.uri = file.string()}));
  expect_ok(source->write_meta(test_meta("n1")));
  expect_value(source->backup(directory.path() / "backup"));
  expect_value(source->snapshot(directory.path() / "snapshot"));
  TestEngine other("sqlite", "n2");
  other.detach_follower();
  expect_ok(other->restore(directory.path() / "snapshot"));
  CHECK(other.content().tables.at("t").rows == 1);
}

TEST_CASE("sqlite: a snapshot may need a collation that its source does not have either") {
  const TemporaryDirectory directory;
  const std::filesystem::path file = make(directory,
                                          "CREATE TABLE t (a); CREATE INDEX i ON t (a COLLATE "
                                          "LOCALIZED); INSERT INTO t VALUES (1), (2)");
  const auto source = expect_value(open_engine("sqlite", {.uri = file.string()}));
  expect_ok(source->write_meta(test_meta("n1")));
  expect_value(source->snapshot(directory.path() / "snapshot"));
  TestEngine other("sqlite", "n2");
  other.detach_follower();
  expect_ok(other->restore(directory.path() / "snapshot"));
  CHECK(other.content().tables.at("t").rows == 2);
}

}  // namespace
}  // namespace quorate::testing
