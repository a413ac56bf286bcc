// Tests SQL that would make SQLite recurse until the stack overflows.
#include <SQLiteCpp/Database.h>

#include "engines/sqlite/schema/table_list.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

std::string repeated(const std::string& text, int times) {
  std::string all;
  for (int i = 0; i < times; ++i) all += text;
  return all;
}

// With a limit on memory, as in a server.
ErrorCode failure_of(TestEngine& engine, const std::string& sql) {
  const BatchOutcome outcome = expect_value(
      engine->prepare({transaction({statement(sql)})}, {.memory_bytes = 128UL * 1024 * 1024}));
  engine->rollback();
  REQUIRE_FALSE(outcome.transactions[0].has_value());
  return outcome.transactions[0].error().code;
}

TEST_CASE("sqlite: queries and views that build on one another do not overflow the stack") {
  TestEngine engine("sqlite");
  for (const bool has_unions : {false, true}) {
    std::string query = "WITH c0 AS (SELECT 1 x)";
    for (int i = 1; i <= 80; ++i) {
      query += ", c" + std::to_string(i) + " AS (SELECT x" + repeated("+1", has_unions ? 0 : 900) +
               " x FROM c" + std::to_string(i - 1) +
               repeated(" UNION ALL SELECT 1", has_unions ? 450 : 0) + ")";
    }
    query += " SELECT * FROM c80";
    CHECK(failure_of(engine, query) == ErrorCode::limit_exceeded);
    engine.apply({"DROP VIEW IF EXISTS v", "CREATE VIEW v AS " + query});
    CHECK(failure_of(engine, "SELECT * FROM v") == ErrorCode::limit_exceeded);
  }
}

TEST_CASE("sqlite: no write has to compile views that it does not use") {
  TestEngine engine("sqlite");
  // Compiling v40 fails only after a long time, and PRAGMA table_list tries it once for each table.
  for (int i = 40; i > 0; --i) {
    const std::string before = "v" + std::to_string(i - 1);
    engine.apply({"CREATE VIEW v" + std::to_string(i) + " AS SELECT a.x FROM " + before + " a, " +
                  before + " b"});
  }
  const auto write = [&engine](const std::string& sql) {
    const BatchOutcome outcome = expect_value(
        engine->prepare({transaction({statement(sql)})}, {.memory_bytes = 4UL * 1024 * 1024}));
    engine->rollback();
    REQUIRE(outcome.transactions[0].has_value());
    engine.apply({sql});
  };
  write("CREATE VIEW v0 AS SELECT 1 x");
  write("CREATE VIRTUAL TABLE f USING fts5 (a)");
  write("INSERT INTO f VALUES ('a')");
  const auto reader = expect_value(engine->open_reader());
  CHECK(expect_value(reader->describe_tables("v40", Deadline::max())).tables[0].columns.empty());
  CHECK(expect_value(reader->describe_tables("v4", Deadline::max())).tables[0].columns.size() == 1);
  write("DROP VIEW v0");
}

TEST_CASE("sqlite: tables are listed as by PRAGMA table_list") {
  SQLite::Database database(":memory:", SQLite::OPEN_READWRITE);
  database.exec(R"sql(
      CREATE TABLE "strict" ("without" PRIMARY KEY, strict /* ) STRICT */);
      CREATE TABLE w (a INT PRIMARY KEY CHECK (a != ')')) strict /* ) */, Without RowId;
      CREATE TABLE copied AS SELECT 1 AS strict;
      CREATE VIEW v AS SELECT 1 strict;
      CREATE TABLE three_stat (a); CREATE TABLE five_stat (a); CREATE TABLE w_data (a);
      CREATE VIRTUAL TABLE three USING fts3 (strict);
      CREATE VIRTUAL TABLE a$using USING "FTS4";
      CREATE VIRTUAL TABLE Five USING [fts5] (a);
      CREATE VIRTUAL TABLE five_b USING fts5 (a, content = '');
      CREATE VIEW five_b_content AS SELECT 1;
      CREATE VIRTUAL TABLE words USING fts5vocab (five, row); CREATE TABLE words_data (a);
      CREATE VIRTUAL TABLE r USING rtree (id, a, b);
      CREATE VIRTUAL TABLE "r""i" USING rtree_i32 (id, a, b))sql");
  std::size_t count = 0;
  SQLite::Statement list(database,
                         "SELECT name, type, wr, strict, upper(name) FROM pragma_table_list "
                         "WHERE name NOT LIKE 'sqlite%schema'");
  for (; list.executeStep(); ++count) {
    INFO(list.getColumn(0).getString());
    const auto table = find_table(database.getHandle(), list.getColumn(4).getString());
    REQUIRE(table);
    CHECK(table->name == list.getColumn(0).getString());
    CHECK(table->type == list.getColumn(1).getString());
    CHECK(table->without_rowid == (list.getColumn(2).getInt() != 0));
    CHECK(table->is_strict == (list.getColumn(3).getInt() != 0));
  }
  CHECK(list_tables(database.getHandle()).size() == count);
  CHECK(find_table(database.getHandle(), "five_b_data")->owner == "five_b");
  CHECK_FALSE(find_table(database.getHandle(), "five_content_"));
  CHECK_FALSE(find_table(database.getHandle(), "r_x"));
}

TEST_CASE("sqlite: VIRTUAL columns that build on one another do not overflow the stack") {
  TestEngine engine("sqlite");
  for (const bool doubles : {false, true}) {
    std::string table = "CREATE TABLE t (c0";
    for (int i = 1; i <= 40; ++i) {
      const std::string before = "c" + std::to_string(i - 1);
      table += ", c" + std::to_string(i) + " AS (" + before +
               (doubles ? "+" + before : repeated("+1", 900)) + ")";
    }
    CHECK(failure_of(engine, table + ", UNIQUE (c40))") == ErrorCode::limit_exceeded);
  }
}

TEST_CASE("sqlite: deep JSON paths, full-text queries and tokenizers do not overflow the stack") {
  TestEngine engine("sqlite");
  const auto times = [](const std::string& text) {
    return "replace(hex(zeroblob(200000)), '00', '" + text + "')";
  };
  CHECK(engine.failure("SELECT json_set('{}', '$' || " + times(".a") + ", 1)").code ==
        ErrorCode::sql_error);
  CHECK(engine.failure("SELECT json_insert('[]', '$.a', 1, '$' || " + times("[0]") + ", 1)").code ==
        ErrorCode::sql_error);
  CHECK(engine.value("SELECT json_array(json_set('{}', '$.a', json('[1]'), '$.b', '[1]'))") ==
        text(R"([{"a":[1],"b":"[1]"}])"));
  for (const std::string options : {"", ", tokenize = 'porter'", ", tokenize = 'ascii'"}) {
    INFO(options);
    engine.apply({"DROP TABLE IF EXISTS f", "CREATE VIRTUAL TABLE f USING fts5 (a" + options + ")",
                  "INSERT INTO f VALUES ('a')"});
    CHECK_FALSE(
        is_server_failure(engine.failure("SELECT * FROM f(" + times("a NOT ") + " || 'a')").code));
    CHECK(engine.value("WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 20000) SELECT "
                       "sum((SELECT count(*) FROM f('a OR b' || i))) FROM n") == integer(20'000));
  }
  std::string porters;
  for (int i = 0; i < 100'000; ++i) porters += "porter ";
  engine.apply(batch({"CREATE VIRTUAL TABLE p USING fts5 (a, tokenize = '" + porters + "ascii')",
                      "INSERT INTO p VALUES ('running')"}));
  CHECK(engine.value("SELECT count(*) FROM p('runs')") == integer(1));
}

TEST_CASE("sqlite: json_set() returns JSON only where SQLite's own does") {
  TestEngine engine("sqlite");
  CHECK(engine.value("SELECT json_array(json_set('[]', '$', 'abc'), json_set('[]', '$', "
                     "json('[1]')), json_patch('{}', '{}'))") == text(R"(["abc",[1],{}])"));
}

}  // namespace
}  // namespace quorate::testing
