// Tests statements with which SQLite would damage a sound database.
#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

void check_sound(TestEngine& engine) {
  CHECK(engine.value("PRAGMA integrity_check") == text("ok"));
  engine.check_follower();
}

// Runs each text as its own transaction.
void check_sound_after(const std::vector<std::string>& sql) {
  TestEngine engine("sqlite");
  INFO(sql.back());
  for (const std::string& each : sql) engine.apply(Batch{transaction({any_rows(each)})});
  check_sound(engine);
}

TEST_CASE("sqlite: an upsert with several clauses damages no index") {
  check_sound_after(
      {"CREATE TABLE t (a INTEGER PRIMARY KEY, b UNIQUE)", "INSERT INTO t VALUES (1, 2)",
       "REPLACE INTO t VALUES (1, 3) ON CONFLICT (b) DO NOTHING ON CONFLICT (b) DO NOTHING"});
  check_sound_after({"CREATE TABLE t (a INTEGER PRIMARY KEY, b UNIQUE)",
                     "INSERT INTO t VALUES (1, 2)",
                     "INSERT INTO t VALUES (1, 3) ON CONFLICT (b) DO NOTHING ON CONFLICT (b) DO "
                     "NOTHING ON CONFLICT DO UPDATE SET b = 4"});
}

TEST_CASE("sqlite: an index that an upsert leaves unfit is the same on every copy") {
  TestEngine engine("sqlite");
  engine.apply(
      {"CREATE TABLE t (a INTEGER PRIMARY KEY ON CONFLICT REPLACE, b UNIQUE, "
       "c UNIQUE ON CONFLICT IGNORE)",
       "INSERT INTO t VALUES (1, 3, 3), (4, 1, 2)",
       "INSERT INTO t VALUES (1, 2, 2) ON CONFLICT (b) DO NOTHING"});
  engine.check_follower();
  engine.apply({"REINDEX"});
  check_sound(engine);
}

TEST_CASE(
    "sqlite: a foreign key that changes a row while it replaces another cannot damage an index") {
  check_sound_after(
      {"CREATE TABLE t (id INTEGER PRIMARY KEY, name UNIQUE, parent REFERENCES t ON DELETE SET "
       "NULL)",
       "CREATE INDEX i ON t (parent)", "INSERT INTO t VALUES (1, 'a', NULL), (2, 'b', 1)",
       "UPDATE OR REPLACE t SET name = 'a' WHERE id = 2"});
}

TEST_CASE("sqlite: indexes are rebuilt while a full-text table holds back its writes") {
  TestEngine engine("sqlite");
  engine.apply(
      {"CREATE TABLE t (id INTEGER PRIMARY KEY, name UNIQUE, parent REFERENCES t ON "
       "DELETE SET NULL)",
       "INSERT INTO t VALUES (1, 'a', NULL), (2, 'b', 1)", "CREATE VIRTUAL TABLE f USING fts5 (a)",
       "CREATE TRIGGER g AFTER UPDATE ON t BEGIN INSERT INTO f VALUES (new.name); END",
       "UPDATE OR REPLACE t SET name = 'a' WHERE id = 2"});
  check_sound(engine);
}

TEST_CASE("sqlite: a row whose VIRTUAL column fails harms no copy") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE ev (id INTEGER PRIMARY KEY, body TEXT)",
                "INSERT INTO ev VALUES (1, '')",
                "ALTER TABLE ev ADD COLUMN kind AS (body->>'kind')"});
  const Transaction undone =
      transaction({statement("DELETE FROM ev"), statement("INSERT INTO absent VALUES (1)")});
  const Transaction other = transaction({statement("INSERT INTO ev (body) VALUES ('{}')")});
  for (std::uint64_t index = 100; index < 103; ++index)
    engine.commit(expect_value(prepare_batch(*engine, {other, undone, other}, {})), {index, 1});
  CHECK(engine.value("SELECT count(*) FROM ev") == integer(7));
  engine.check_follower();
}

TEST_CASE("sqlite: no shape of a schema is refused") {
  check_sound_after(
      {"CREATE TABLE t (a REAL, r REAL AS (a * 2), i INTEGER AS (a) STORED, "
       "v VARCHAR(9) AS (a) STORED)",
       "CREATE INDEX p ON t (i) WHERE v > '1'", "INSERT INTO t VALUES (1), (2.5)",
       "UPDATE t SET a = a + 1"});
  check_sound_after({"CREATE TABLE t (a, j AS (json_object('a', a)) STORED)",
                     "CREATE INDEX i ON t (json_array(a))", "INSERT INTO t VALUES (1), ('x')"});
  check_sound_after({"CREATE TABLE t (rowid, oid, _rowid_)", "INSERT INTO t VALUES (1, 1, 1)"});
  check_sound_after({"CREATE TABLE t (_cluster_id UNIQUE)", "INSERT INTO t VALUES (1)",
                     "UPDATE t SET _cluster_id = 2"});
}

TEST_CASE("sqlite: an index that SQLite itself has damaged is the same on every copy") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)", "INSERT INTO t VALUES (1)", "CREATE INDEX i ON t (a + true)",
                "ALTER TABLE t ADD \"true\" DEFAULT 5"});
  CHECK(engine.content().tables.contains(std::string(kFaults)));
  engine.check_follower();
  engine.apply({"REINDEX"});
  check_sound(engine);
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
