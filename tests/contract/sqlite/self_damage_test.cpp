// Tests statements with which SQLite would damage a sound database.
#include <sqlite3.h>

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

TEST_CASE("sqlite: an ON CONFLICT clause that repeats another one cannot damage an index") {
  for (const std::string again : {"b", "(\"B\") COLLATE binary DESC", "main.t.[b]"}) {
    INFO(again);
    TestEngine engine("sqlite");
    engine.apply(
        {"CREATE TABLE t (a INTEGER PRIMARY KEY, b TEXT UNIQUE)", "INSERT INTO t VALUES (1, 2)",
         "INSERT INTO t VALUES (1, 2) ON CONFLICT (b) DO NOTHING ON CONFLICT (a) DO NOTHING"});
    const std::string sql =
        "REPLACE INTO t VALUES (1, 3) ON CONFLICT (b) DO UPDATE SET a = 4 ON CONFLICT (" + again +
        ") DO UPDATE SET a = 4";
    if (sqlite3_libversion_number() < 3'045'002) {
      CHECK(engine.failure(sql).code == ErrorCode::forbidden_sql);
    } else {
      engine.apply({sql});
    }
    check_sound(engine);
  }
}

}  // namespace
}  // namespace quorate::testing
