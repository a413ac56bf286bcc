// Tests how clients' SQL is prepared for PostgreSQL.
#include "engines/postgres/postgres_text.hpp"

#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

TEST_CASE("postgres: placeholders are numbered, and only placeholders") {
  const auto sql = [](const char* text) { return expect_value(read_postgres_text(text)).sql; };
  CHECK(sql("SELECT ?, ? -- ?\n") == "SELECT $1, $2 -- ?\n");
  CHECK(sql("SELECT :a, @b, $a, x::int, y[1:2]") == "SELECT $1, $2, $1, x::int, y[1:2]");
  CHECK(sql("SELECT '?', E'\\'?', \"?\", $$?$$, $t$ $$ ? $t$, ?") ==
        "SELECT '?', E'\\'?', \"?\", $$?$$, $t$ $$ ? $t$, $1");
  CHECK(sql("SELECT a ?? 'b' /* ? /* :x */ ? */") == "SELECT a ? 'b' /* ? /* :x */ ? */");
  CHECK(sql("SELECT $2, $1") == "SELECT $2, $1");
  CHECK(sql("SELECT E'a'\n'\\'?', ?") == "SELECT E'a'\n'\\'?', $1");
  CHECK(expect_value(read_postgres_text("SELECT :a, :b, :a")).placeholders ==
        Placeholders{"a", "b"});
  CHECK(expect_value(read_postgres_text("SELECT $2")).placeholders.size() == 2);
}

TEST_CASE("postgres: what outlives a transaction, or ends it, is refused") {
  for (const char* text :
       {"BEGIN", " /* x */ commit", "/* /* x */*/ COMMIT", "-- x\rCOMMIT", ";COMMIT",
        "SET search_path = x", "SELECT set_config('a', 'b', false)", "CREATE TEMP TABLE x (a int)",
        "SELECT * FROM \"_cluster_keys\"", "COPY t FROM STDIN", "SELECT pg_advisory_lock(1)",
        "PREPARE TRANSACTION 'x'", "LISTEN x"}) {
    CAPTURE(text);
    const auto refused = read_postgres_text(text);
    REQUIRE_FALSE(refused);
    CHECK(refused.error().code == ErrorCode::forbidden_sql);
  }
  CHECK(read_postgres_text("SET LOCAL x.y = 'z'"));
  CHECK(read_postgres_text("SET /* x */ LOCAL\nx.y = 'z'"));
  CHECK_FALSE(read_postgres_text("SET local .y = 'z'"));
  CHECK_FALSE(read_postgres_text("SELECT set_config('a', 'b', NOT true)"));
  CHECK(read_postgres_text("SELECT set_config('a', f(')', 1), true)"));
  CHECK_FALSE(read_postgres_text("select \"set_config\"('a', 'b', false)"));
  CHECK_FALSE(read_postgres_text("CREATE TABLE pg_temp.t (a int)"));
  CHECK_FALSE(read_postgres_text("SELECT set_config('a', 'true', $1), true"));
  CHECK(read_postgres_text("SELECT temp, \"set\" FROM readings WHERE commit = 'BEGIN'"));
}

TEST_CASE("postgres: a statement is sent from its first word on") {
  const auto sql = [](const char* text) { return expect_value(read_postgres_text(text)).sql; };
  CHECK(sql(" -- x\r\n/* /* y */*/ SELECT 1 /* z */") == "SELECT 1 /* z */");
  // PostgreSQL says that the comment has no end.
  CHECK(sql("/* /* x */ SELECT 1") == "/*SELECT 1");
}

}  // namespace
}  // namespace quorate::testing
