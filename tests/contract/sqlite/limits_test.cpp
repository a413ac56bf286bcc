// Tests limits on the time and memory that one request can use.
#include <atomic>
#include <chrono>

#include "base/util/memory_budget.hpp"
#include "engines/common/parameter_binding.hpp"
#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t kMebibyte = 1024UL * 1024;

// Sets the shared budget of all results for a test. At the end, checks that everything was returned
// to it.
class SmallBudget {
 public:
  explicit SmallBudget(std::size_t bytes) : before_(result_memory().limit()), bytes_(bytes) {
    result_memory().set_limit(bytes);
  }
  ~SmallBudget() {
    CHECK(result_memory().take(bytes_));
    result_memory().give_back(bytes_);
    result_memory().set_limit(before_);
  }

 private:
  std::size_t before_;
  std::size_t bytes_;
};

Query within(std::chrono::milliseconds time, std::string sql, std::vector<Value> parameters = {}) {
  return {.sql = std::move(sql),
          .parameters = {.positional = std::move(parameters), .named = {}},
          .deadline = std::chrono::steady_clock::now() + time};
}

// Returns a query in which each level reads the previous one twice.
std::string doubling(int levels) {
  std::string sql = "WITH t0 AS (SELECT 1 AS a)";
  for (int i = 1; i <= levels; ++i) {
    const std::string before = "t" + std::to_string(i - 1);
    sql += ", t" + std::to_string(i) + " AS (SELECT a FROM " + before +
           " UNION ALL SELECT a FROM " + before + ")";
  }
  return sql + " SELECT count(*) FROM t" + std::to_string(levels);
}

TEST_CASE("sqlite: functions on long texts take no longer than it takes to read them") {
  TestEngine engine("sqlite");
  const auto reader = expect_value(engine->open_reader());
  const Value hay = text(std::string(8'000'000, 'a'));
  const Value needle = text(std::string(600'000, 'a') + 'b');
  const auto found =
      reader->query(within(milliseconds(20'000), "SELECT instr(?, ?)", {hay, needle}));
  CHECK(expect_value(found).rows == std::vector<Row>{{integer(0)}});
  const auto replaced = reader->query(
      within(milliseconds(20'000), "SELECT length(replace(?, ?, 'x'))", {hay, needle}));
  CHECK(expect_value(replaced).rows == std::vector<Row>{{integer(8'000'000)}});
}

TEST_CASE(
    "sqlite: a function that would take long is interrupted, in a query and in a transaction") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  const auto reader = expect_value(engine->open_reader());
  const std::string many(5'000'000, 'a');
  const std::vector<std::pair<const char*, std::string>> calls{
      {"SELECT ? LIKE ?", '%' + std::string(9'000, 'a') + 'b'},
      {"SELECT ? GLOB ?", "*" + std::string(9'000, 'a') + 'b'},
      {"SELECT length(trim(?, ?))", std::string(5'000'000, 'b') + 'a'}};
  for (const auto& [sql, argument] : calls) {
    INFO(sql);
    const std::vector<Value> arguments{text(many), text(argument)};
    const auto late = reader->query(within(milliseconds(50), sql, arguments));
    REQUIRE_FALSE(late);
    CHECK(late.error().code == ErrorCode::statement_timeout);
    const Transaction write = transaction({statement(sql, arguments)});
    CHECK(engine.failure(write, {.statement_time = milliseconds(50)}).code ==
          ErrorCode::statement_timeout);
  }
  CHECK(expect_value(reader->query(within(milliseconds(20'000), "SELECT 1"))).rows.size() == 1);
}

TEST_CASE("sqlite: LIKE finds rows by an index, and those whose values are long") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (name TEXT COLLATE NOCASE)", "CREATE INDEX i ON t (name)",
                "INSERT INTO t VALUES ('abc'), ('abd'), ('xyz')"});
  const auto reader = expect_value(engine->open_reader());
  const std::string where = " t WHERE name LIKE 'AB%'";
  const Query plan{.sql = "EXPLAIN QUERY PLAN SELECT * FROM" + where, .parameters = {}};
  CHECK(std::get<std::string>(expect_value(reader->query(plan)).rows[0][3]).starts_with("SEARCH"));
  const Query count{.sql = "SELECT count(*) FROM" + where, .parameters = {}};
  CHECK(expect_value(reader->query(count)).rows == std::vector<Row>{{integer(2)}});
  engine.apply({"INSERT INTO t VALUES ('ab' || hex(zeroblob(3000000)))"});
  CHECK(expect_value(reader->query(count)).rows == std::vector<Row>{{integer(3)}});
}

TEST_CASE("sqlite: a row that is too large is refused before it is built") {
  const SmallBudget budget(400 * kMebibyte);
  TestEngine engine("sqlite");
  const auto reader = expect_value(engine->open_reader());
  std::string blobs = "SELECT zeroblob(60000000)";
  std::string texts = "SELECT printf('%060000000d', 1)";
  for (int i = 1; i < 200; ++i) {
    blobs += ", zeroblob(60000000)";
    texts += ", printf('%060000000d', 1)";
  }
  CHECK(reader->query(within(milliseconds(20'000), blobs)).error().code ==
        ErrorCode::limit_exceeded);
  CHECK(reader->query(within(milliseconds(20'000), texts)).error().code ==
        ErrorCode::limit_exceeded);
  const PrepareLimits limits{.memory_bytes = 200 * kMebibyte};
  CHECK(engine.failure(transaction({statement(blobs)}), limits).code == ErrorCode::limit_exceeded);
  CHECK(engine.failure(transaction({statement(texts)}), limits).code == ErrorCode::limit_exceeded);
  const auto cursor = expect_value(engine->open_cursor(within(milliseconds(20'000), texts)));
  CHECK(cursor->next({}).error().code == ErrorCode::limit_exceeded);
  engine.apply({"CREATE TABLE t (v)", "INSERT INTO t VALUES (zeroblob(25000000))"});
  const auto stored = reader->query(within(milliseconds(20'000), "SELECT v, v, v FROM t"));
  CHECK(stored.error().code == ErrorCode::result_too_large);
}

TEST_CASE("sqlite: to compile a statement is bounded in memory and time") {
  const SmallBudget budget(100 * kMebibyte);
  TestEngine engine("sqlite");
  const auto reader = expect_value(engine->open_reader());
  CHECK(reader->query(within(milliseconds(60'000), doubling(26))).error().code ==
        ErrorCode::limit_exceeded);
  CHECK(reader->query(within(milliseconds(5), doubling(26))).error().code ==
        ErrorCode::statement_timeout);
  const PrepareLimits limits{.memory_bytes = 50 * kMebibyte};
  CHECK(engine.failure(transaction({statement(doubling(26))}), limits).code ==
        ErrorCode::limit_exceeded);
  CHECK(expect_value(reader->query(within(milliseconds(60'000), doubling(5)))).rows ==
        std::vector<Row>{{integer(32)}});
}

TEST_CASE("sqlite: results share one budget, and give back what they took") {
  const SmallBudget budget(200 * kMebibyte);
  TestEngine engine("sqlite");
  const auto reader = expect_value(engine->open_reader());
  const Query large{.sql = "SELECT zeroblob(20000000)", .parameters = {}};
  std::vector<Result<QueryResult>> results;
  do {
    results.push_back(reader->query(large));
  } while (results.back() && results.size() < 10);
  // Each result takes 47 MB, including its JSON.
  CHECK(results.size() > 2);
  REQUIRE_FALSE(results.back());
  CHECK(results.back().error().code == ErrorCode::overloaded);
  CHECK(reader->query({.sql = "SELECT 1", .parameters = {}}).has_value());
  const Transaction write = transaction({statement("SELECT zeroblob(20000000)")});
  CHECK(engine.failure(write, {.memory_bytes = 50 * kMebibyte}).code == ErrorCode::overloaded);
  results.clear();
  CHECK(reader->query(large).has_value());
}

TEST_CASE("sqlite: a transaction is asked whether it may go on") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  const std::string endless =
      "INSERT INTO t WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i FROM "
      "n";
  PrepareLimits limits;
  limits.stop = [](std::size_t place, std::chrono::microseconds ran) -> std::optional<Error> {
    if (place != 1 || ran < milliseconds(20)) return std::nullopt;
    return Error{.code = ErrorCode::deadline_exceeded, .message = "It is late."};
  };
  const Batch batch{transaction({statement("INSERT INTO t VALUES (1)")}),
                    transaction({statement(endless)}),
                    transaction({statement("INSERT INTO t VALUES (3)")})};
  const PreparedBatch prepared = expect_value(prepare_batch(*engine, batch, limits));
  CHECK(prepared.outcome().transactions[0].has_value());
  CHECK(prepared.outcome().transactions[1].error().code == ErrorCode::deadline_exceeded);
  CHECK(prepared.outcome().transactions[2].has_value());
}

TEST_CASE(
    "sqlite: a query ends when nobody waits for it, and when the engine's readers are "
    "interrupted") {
  TestEngine engine("sqlite");
  const auto reader = expect_value(engine->open_reader());
  Query endless{
      .sql =
          "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n",
      .parameters = {}};
  endless.is_abandoned = std::make_shared<std::atomic<bool>>(true);
  CHECK(reader->query(endless).error().code == ErrorCode::statement_timeout);
  endless.is_abandoned = nullptr;
  engine->interrupt_readers();
  CHECK(reader->query(endless).error().code == ErrorCode::shutting_down);
}

TEST_CASE("sqlite: a document with many matches has a snippet") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE VIRTUAL TABLE f USING fts5(a)",
                "INSERT INTO f VALUES (replace(hex(zeroblob(300000)), '0', 'a '))"});
  const std::string snippet = "SELECT snippet(f, 0, '', '', '', 5) FROM f WHERE f MATCH 'a'";
  CHECK(engine.rows(snippet) == std::vector<Row>{{text("a a a a a")}});
}

TEST_CASE("sqlite: short patterns find what they should in a table of trigrams") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE VIRTUAL TABLE f USING fts5(a, b, tokenize = trigram)",
                "INSERT INTO f VALUES ('one', 'six'), ('two', 'ten'), ('zone', 'ten')"});
  const auto found = [&](const std::string& where) {
    return engine.rows("SELECT a FROM f WHERE " + where).size();
  };
  CHECK(found("a LIKE '%o%' AND b LIKE '%e%'") == 2);
  CHECK(found("a LIKE 'x' AND a LIKE '\u20ac'") == 0);
  CHECK(found("a LIKE '%o%' AND f MATCH 'x'") == 0);
  CHECK(found("a LIKE '%o%' AND f MATCH 'one'") == 2);
  CHECK(found("a GLOB 'o*' AND b GLOB '*x' AND f MATCH 'one'") == 1);
  engine.apply({"UPDATE OR IGNORE f SET b = 'ten' WHERE a LIKE '%n%' AND a LIKE '%one'"});
  CHECK(found("f MATCH 'ten'") == 3);
}

TEST_CASE("sqlite: the longer a program is, the shorter its values must be") {
  TestEngine engine("sqlite");
  const auto reader = expect_value(engine->open_reader());
  const std::string with = "WITH x(v) AS MATERIALIZED (SELECT hex(zeroblob(10000000))) SELECT ";
  const auto once = within(milliseconds(60'000), with + "length(v) FROM x");
  CHECK(reader->query(once).has_value());
  std::string many = with + "length(v)";
  for (int i = 1; i < 1'000; ++i) many += ", length(v) + " + std::to_string(i);
  many += " FROM x";
  CHECK(reader->query(within(milliseconds(60'000), many)).error().code ==
        ErrorCode::limit_exceeded);
  CHECK(engine.failure(many).code == ErrorCode::limit_exceeded);
  CHECK(reader->query(once).has_value());
}

TEST_CASE("sqlite: many long terms that SQLite compares with one another are refused") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  std::string terms;
  for (int i = 0; i < 1'000; ++i) {
    terms += terms.empty() ? "" : ", ";
    for (int j = 0; j < 200; ++j) terms += "a+";
    terms += std::to_string(i);
  }
  CHECK(engine.failure("SELECT " + terms + " FROM t GROUP BY " + terms).code ==
        ErrorCode::limit_exceeded);
  std::string rows = "INSERT INTO t VALUES (1)";
  for (int i = 0; i < 20'000; ++i) rows += ", (max(1, 2, 3))";
  engine.apply({rows.c_str()});
}

TEST_CASE("sqlite: names of parameters are matched in a time that grows with their number") {
  TestEngine engine("sqlite");
  const auto reader = expect_value(engine->open_reader());
  Query query = within(milliseconds(200), "SELECT 1 WHERE 1 IN (:p0");
  query.parameters.named.emplace_back("p0", integer(0));
  for (int i = 1; i < 200'000; ++i) {
    query.sql += ", :p" + std::to_string(i);
    query.parameters.named.emplace_back("p" + std::to_string(i), integer(i));
  }
  query.sql += ")";
  CHECK(reader->query(query).error().code == ErrorCode::statement_timeout);
  Placeholders placeholders;
  for (const auto& [name, value] : query.parameters.named) placeholders.push_back(name);
  CHECK(expect_value(match_parameters(placeholders, query.parameters)).size() == 200'000);
}

TEST_CASE("sqlite: what is defined may take so much memory on each connection") {
  const SmallBudget budget(64 * kMebibyte);
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  std::string columns = "a";
  for (int i = 1; i < 1'500; ++i) columns += ", a + " + std::to_string(i);
  int views = 0;
  std::optional<Error> error;
  while (views < 100) {
    const std::string name = "v" + std::to_string(views);
    const std::string view = "CREATE VIEW " + name + " AS SELECT " + columns + " FROM t";
    {
      PreparedBatch prepared = expect_value(prepare_batch(*engine, batch({view}), {}));
      const auto& done = prepared.outcome().transactions[0];
      if (!done) error = done.error();
    }
    if (error) break;
    engine.apply({view.c_str()});
    ++views;
  }
  REQUIRE(error);
  CHECK(error->code == ErrorCode::limit_exceeded);
  CHECK(views > 0);
  engine.apply({"DROP VIEW v0"});
}

}  // namespace
}  // namespace quorate::testing
