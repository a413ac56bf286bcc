#include "engines/sqlite/statement/point_read.hpp"

#include "base/util/memory_budget.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

constexpr const char* kSchema =
    "CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT UNIQUE, v, twice AS (v + v));"
    "CREATE TABLE w (a, b, v, PRIMARY KEY (a, b)) WITHOUT ROWID;"
    "CREATE VIEW one AS SELECT v FROM t WHERE id = 1";

TEST_CASE(
    "sqlite: only what looks rows up by unique keys, and does nothing else, takes no time for "
    "sure") {
  const TemporaryDirectory directory;
  create_database(directory.path() / "a.db");
  Connection connection(directory.path() / "a.db", Connection::Access::write);
  connection.database().exec(kSchema);
  const auto is_point = [&](const std::string& sql) {
    return is_point_read(connection.handle(), sql);
  };
  CHECK(is_point("SELECT id, name, v FROM t WHERE id = ?"));
  CHECK(is_point("SELECT v FROM t WHERE name = ? LIMIT 1"));
  CHECK(is_point("SELECT * FROM w WHERE a = ? AND b = ?"));
  CHECK(is_point("SELECT * FROM one"));
  CHECK_FALSE(is_point("SELECT v FROM t"));
  CHECK_FALSE(is_point("SELECT v FROM t WHERE v = ?"));
  CHECK_FALSE(is_point("SELECT * FROM w WHERE a = ?"));
  CHECK_FALSE(is_point("SELECT v FROM t WHERE id IN (1, 2)"));
  CHECK_FALSE(is_point("SELECT upper(v) FROM t WHERE id = ?"));
  CHECK_FALSE(is_point("SELECT count(*) FROM t"));
  CHECK_FALSE(is_point("SELECT instr(zeroblob(8000000), 'a')"));
  CHECK_FALSE(
      is_point("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i FROM n"));
}

TEST_CASE(
    "sqlite: a query is answered at once when its statement is known, and never reads a schema for "
    "that") {
  TestEngine engine(either_sqlite());
  engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v)",
                "INSERT INTO t VALUES (1, 'a'), (2, zeroblob(5000000))"});
  const auto reader = expect_value(engine->open_reader());
  Query point{.sql = "SELECT v FROM t WHERE id = ?",
              .parameters = {.positional = {integer(1)}, .named = {}}};
  const Query scan{.sql = "SELECT count(*) FROM t", .parameters = {}};
  CHECK_FALSE(reader->try_fast_query(point));
  for (int i = 0; i < 3; ++i) {
    expect_value(reader->query(point));
    expect_value(reader->query(scan));
  }
  const auto answer = reader->try_fast_query(point);
  REQUIRE(answer);
  CHECK(expect_value(*answer).rows == std::vector<Row>{{text("a")}});
  CHECK(expect_value(*answer).index == 1);
  CHECK_FALSE(reader->try_fast_query(scan));

  point.parameters.positional = {integer(2)};
  // Reading a long value takes too long to be done at once.
  CHECK_FALSE(reader->try_fast_query(point));
  CHECK(expect_value(reader->query(point)).rows.size() == 1);

  point.parameters.positional = {integer(1)};
  engine.apply({"CREATE TABLE u (id)"});
  CHECK_FALSE(reader->try_fast_query(point));
  // The statement is compiled again, and its speed is looked at when it is used again.
  for (int i = 0; i < 2; ++i) CHECK(expect_value(reader->query(point)).index == 2);
  CHECK(reader->try_fast_query(point));
}

TEST_CASE("sqlite: a table that is known is described at once, until the schema changes") {
  TestEngine engine(either_sqlite());
  engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v)"});
  const auto reader = expect_value(engine->open_reader());
  CHECK_FALSE(reader->try_cached_description("t"));
  const SchemaDescription before = expect_value(reader->describe_tables("t", Deadline::max()));
  auto known = reader->try_cached_description("t");
  REQUIRE(known);
  CHECK(known->tables == before.tables);
  engine.apply({"ALTER TABLE t ADD COLUMN w"});
  CHECK_FALSE(reader->try_cached_description("t"));
  expect_value(reader->describe_tables("t", Deadline::max()));
  known = reader->try_cached_description("t");
  REQUIRE(known);
  CHECK(known->tables.front().columns.size() == 3);
}

}  // namespace
}  // namespace quorate::testing
