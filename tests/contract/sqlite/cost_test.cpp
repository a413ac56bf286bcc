// Tests that the work for a statement does not depend on other tables. It is counted in SQLite's
// instructions, on all connections of a leader and a follower.
#include <sqlite3.h>

#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

// The thread that runs checkpoints opens its connection whenever it gets its turn.
thread_local std::int64_t instructions = 0;

int count_on(sqlite3* database, char** /*error*/, const sqlite3_api_routines* /*api*/) {
  const auto add = [](unsigned, void*, void* statement, void*) {
    instructions +=
        sqlite3_stmt_status(static_cast<sqlite3_stmt*>(statement), SQLITE_STMTSTATUS_VM_STEP, 1);
    return 0;
  };
  return sqlite3_trace_v2(database, SQLITE_TRACE_PROFILE, add, nullptr);
}

// Counts on the connections that are opened during its life.
class Counting {
 public:
  Counting() { sqlite3_auto_extension(entry()); }
  ~Counting() { sqlite3_cancel_auto_extension(entry()); }
  Counting(const Counting&) = delete;
  Counting& operator=(const Counting&) = delete;

 private:
  static auto entry() -> void (*)() { return reinterpret_cast<void (*)()>(&count_on); }
};

std::int64_t cost_of(TestEngine& engine, const std::string& sql) {
  const std::int64_t before = instructions;
  engine.apply({sql.c_str()});
  return instructions - before;
}

std::vector<std::string> many_tables() {
  std::vector<std::string> sql(1'000);
  for (std::size_t i = 0; i < sql.size(); ++i)
    sql[i] = "CREATE TABLE t" + std::to_string(i) + " (id INTEGER PRIMARY KEY, name TEXT UNIQUE)";
  return sql;
}

TEST_CASE("sqlite: other tables do not make an insert more expensive") {
  const Counting counting;
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a, b)", "CREATE INDEX p ON t (a) WHERE b > 0"});
  const auto cost_of_insert = [&engine] {
    cost_of(engine, "INSERT INTO t VALUES (1, 1)");
    return cost_of(engine, "INSERT INTO t VALUES (1, 1)");
  };
  const std::int64_t alone = cost_of_insert();
  REQUIRE(alone > 0);
  engine.apply({"CREATE TABLE other (r REAL, g AS (r * 2))"});
  CHECK(cost_of_insert() == alone);
  engine.apply(many_tables());
  CHECK(cost_of_insert() == alone);
}

// SQLite itself reads through its schema once, and does not report that.
TEST_CASE("sqlite: a thousand tables add nothing to SQLite's own cost of another one") {
  const Counting counting;
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE first (a)"});
  const std::int64_t among_few = cost_of(engine, "CREATE TABLE second (a)");
  REQUIRE(among_few > 0);
  engine.apply(many_tables());
  CHECK(cost_of(engine, "CREATE TABLE last (a)") < 2 * among_few);
}

}  // namespace
}  // namespace quorate::testing
