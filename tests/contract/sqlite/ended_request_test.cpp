// Tests requests that end at any memory allocation, as they do when their time is up. They must
// fail without affecting later requests.
#include <sqlite3.h>

#include <atomic>

#include "engines/sqlite/base/request_limits.hpp"
#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/support.hpp"
#include "tests/contract/ticking_clock.hpp"

namespace quorate::testing {
namespace {

// There must be a limit, because otherwise allocations are not checked.
constexpr std::size_t kMemoryBytes = 1'000'000'000;
constexpr int kOneByOne = 150;

// While this exists, a request that is over gets no more memory at all.
class NoOvertimeMemory {
 public:
  NoOvertimeMemory() { overtime_memory_bytes = 0; }
  ~NoOvertimeMemory() { overtime_memory_bytes = before_; }
  NoOvertimeMemory(const NoOvertimeMemory&) = delete;
  NoOvertimeMemory& operator=(const NoOvertimeMemory&) = delete;

 private:
  const std::size_t before_ = overtime_memory_bytes;
};

// Ends the second transaction at its first allocation, then at its second, third, and so on, until
// it completes. Later allocations are only sampled. Each attempt uses a newly opened engine and is
// followed by another write.
void end_everywhere(TestEngine& engine, const Batch& writes, const std::string& next,
                    bool in_savepoints) {
  CAPTURE(in_savepoints);
  bool is_done = false;
  for (int last = 1; !is_done; last += last < kOneByOne ? 1 : last / 8) {
    CAPTURE(last);
    engine.reopen();
    if (in_savepoints) engine.failure("nonsense");
    int asked = 0;
    const auto stop = [&](std::size_t place, auto) -> std::optional<Error> {
      if (place == 0 || ++asked < last) return std::nullopt;
      return Error{.code = ErrorCode::statement_timeout, .message = "over"};
    };
    {
      const TickingClock clock;
      const PreparedBatch prepared = expect_value(
          prepare_batch(*engine, writes, {.memory_bytes = kMemoryBytes, .stop = stop}));
      const auto& done = prepared.outcome().transactions.at(1);
      is_done = done.has_value();
      if (!is_done) REQUIRE(done.error().code == ErrorCode::statement_timeout);
    }
    expect_ok(engine->check_health());
    engine.apply({next});
  }
  engine.check_follower();
}

TEST_CASE("sqlite: wherever a write is ended, the next one works") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v, w)",
                "CREATE TABLE k (a TEXT, b, PRIMARY KEY (a, b)) WITHOUT ROWID",
                "CREATE VIRTUAL TABLE f USING fts5(a)",
                "CREATE VIRTUAL TABLE r USING rtree(id, a, b)",
                "CREATE VIRTUAL TABLE f3 USING fts3(a)",
                "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 100) "
                "INSERT INTO t SELECT i, 0, zeroblob(3000) FROM n"});
  Transaction write;
  std::string next;
  SUBCASE("to a full-text table") {
    write = transaction({statement("INSERT INTO f VALUES ('some words')")});
    next = "INSERT INTO f VALUES ('other words')";
  }
  SUBCASE("to an older full-text table") {
    write = transaction({statement("INSERT INTO f3 VALUES ('some words')")});
    next = "INSERT INTO f3 VALUES ('other words')";
  }
  SUBCASE("to a table with a key of its own") {
    write = transaction({statement("INSERT INTO k VALUES ('a', 1)")});
    next = "INSERT INTO k VALUES ('b', (SELECT count(*) FROM k))";
  }
  SUBCASE("that reads many pages") {
    // To make room for them, SQLite writes out the changes of the first transaction, which also
    // needs memory.
    write = transaction({any_rows("DELETE FROM t WHERE v = -1")});
    next = "UPDATE t SET v = v + 1 WHERE id = 2";
  }
  SUBCASE("of definitions") {
    write = transaction({statement("CREATE TABLE n (a)"), statement("ALTER TABLE r RENAME TO s"),
                         statement("INSERT INTO n SELECT 1"),
                         statement("INSERT INTO s VALUES (NULL, 2, 3)")});
    next = "INSERT INTO r VALUES (NULL, 1, 2)";
  }
  const Batch writes{transaction({statement("UPDATE t SET v = 1 WHERE id = 1")}), write};
  end_everywhere(engine, writes, next, false);
  const NoOvertimeMemory none;
  end_everywhere(engine, writes, next, false);
  end_everywhere(engine, writes, next, true);
}

TEST_CASE("sqlite: a request that is over still gets the memory to end as usual") {
  // Opening an engine makes SQLite ask the request guards.
  const TestEngine engine("sqlite");
  RequestGuard guard;
  const GuardedRequest request(guard, {.memory_bytes = 1'000});
  const RequestGuard::Scope counted(guard);
  std::vector<void*> parts;
  do {
    parts.push_back(sqlite3_malloc(100'000));
    CHECK(guard.refusal()->code == ErrorCode::limit_exceeded);
  } while (parts.back() != nullptr && parts.size() < 1'000);
  CHECK(parts.size() == overtime_memory_bytes / 100'000 + 1);
  for (void* part : parts) sqlite3_free(part);
}

TEST_CASE("sqlite: a request that is over and goes on gets no more memory") {
  const TestEngine engine("sqlite");
  RequestGuard guard;
  const GuardedRequest request(guard, {.memory_bytes = 1'000});
  guard.stop(ErrorCode::statement_timeout, "over");
  const RequestGuard::Scope counted(guard);
  // Like the parser of FTS4, which reads the rest of the query for each word.
  int words = 0;
  for (void* word = nullptr; words < 1'000 && (word = sqlite3_malloc(100)) != nullptr; ++words) {
    sqlite3_free(word);
    for (const auto until = std::clock() + CLOCKS_PER_SEC / 100; std::clock() < until;) {
    }
  }
  CHECK(words > 1);
  CHECK(words < 1'000);
}

TEST_CASE("sqlite: wherever a read is ended, it fails or is right, and so is the next one") {
  const NoOvertimeMemory none;
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, v, w)", "CREATE INDEX tv ON t (v)",
                "CREATE TABLE k (a TEXT, b, PRIMARY KEY (a, b)) WITHOUT ROWID",
                "CREATE VIRTUAL TABLE f USING fts5(a)",
                "CREATE VIRTUAL TABLE r USING rtree(id, a, b)",
                "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 60) "
                "INSERT INTO t SELECT i, 'v' || i, zeroblob(3000) FROM n",
                "INSERT INTO k SELECT v, id FROM t", "INSERT INTO f SELECT v || ' word' FROM t",
                "INSERT INTO r SELECT id, id, id + 1 FROM t"});
  for (const char* sql :
       {"SELECT v, hex(v) FROM t WHERE id = 7",
        "SELECT group_concat(v), count(*), sum(length(w)) FROM t",
        "SELECT v FROM t WHERE v LIKE 'V1%' ORDER BY id DESC", "SELECT a FROM k WHERE a = 'v9'",
        "SELECT DISTINCT id % 7, json_object('v', v) FROM t ORDER BY 1, id",
        "SELECT t.v, snippet(f, 0, '[', ']', '', 9) FROM f JOIN t ON t.id = f.rowid WHERE f MATCH "
        "'v9 OR v8'",
        "SELECT id, a, b FROM r WHERE a > 57", "SELECT name, type FROM pragma_table_xinfo('t')"}) {
    CAPTURE(sql);
    const std::vector<Row> rows = engine.rows(sql);
    bool is_done = false;
    for (int last = 1; !is_done; ++last) {
      CAPTURE(last);
      const auto reader = expect_value(engine->open_reader());
      const auto is_over = std::make_shared<std::atomic<bool>>(false);
      const auto ended = [&] {
        int asked = 0;
        const TickingClock clock([&] { *is_over = ++asked >= last; });
        return reader->query({.sql = sql, .parameters = {}, .is_abandoned = is_over});
      }();
      is_done = !*is_over;
      if (!ended) CHECK(ended.error().code == ErrorCode::statement_timeout);
      if (ended) CHECK(ended->rows == rows);
      CHECK(expect_value(reader->query({.sql = sql, .parameters = {}})).rows == rows);
    }
  }
}

}  // namespace
}  // namespace quorate::testing
