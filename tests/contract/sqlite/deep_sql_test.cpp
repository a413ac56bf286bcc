// Tests SQL that would make SQLite recurse until the stack overflows.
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
               repeated(" UNION SELECT 1", has_unions ? 450 : 0) + ")";
    }
    query += " SELECT * FROM c80";
    CHECK(failure_of(engine, query) == ErrorCode::limit_exceeded);
    CHECK(failure_of(engine, "CREATE VIEW v AS " + query) == ErrorCode::limit_exceeded);
  }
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
  CHECK(engine.failure("CREATE VIRTUAL TABLE p USING fts5 (a, tokenize = '" + porters + "ascii')")
            .code == ErrorCode::sql_error);
}

TEST_CASE("sqlite: json_set() returns JSON only where SQLite's own does") {
  TestEngine engine("sqlite");
  CHECK(engine.value("SELECT json_array(json_set('[]', '$', 'abc'), json_set('[]', '$', "
                     "json('[1]')), json_patch('{}', '{}'))") == text(R"(["abc",[1],{}])"));
}

}  // namespace
}  // namespace quorate::testing
