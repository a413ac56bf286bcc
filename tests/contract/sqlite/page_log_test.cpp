// Tests the draft and the copy: batches on top of each other, VACUUM, and replay after a power cut.
#include <deque>
#include <random>

#include "base/files/file.hpp"
#include "tests/contract/sqlite/foreign_files.hpp"

namespace quorate::testing {
namespace {

namespace fs = std::filesystem;
using Parts = std::vector<std::string>;

Parts seal(ReplicatedEngine& engine, const std::vector<std::string>& sql, std::size_t part_bytes) {
  Batch all;
  for (const std::string& one : sql) all.push_back(transaction({any_rows(one)}));
  PreparedBatch prepared = expect_value(prepare_batch(engine, all, {}));
  return take_changes(prepared, part_bytes);
}

std::string random_sql(std::mt19937& random) {
  const std::string table = "t" + std::to_string(random() % 3);
  const std::string number = std::to_string(random() % 300);
  switch (random() % 12) {
    case 0: return "CREATE TABLE " + table + " (id INTEGER PRIMARY KEY, a UNIQUE, b)";
    case 1: return random() % 3 == 0 ? "DROP TABLE " + table : "VACUUM";
    case 2: return "CREATE INDEX i" + table + " ON " + table + " (length(b))";
    case 3: return "DELETE FROM " + table + " WHERE a > " + number;
    case 4: return "UPDATE " + table + " SET b = zeroblob(a * 20) WHERE a < " + number;
    case 5: return "UPDATE " + table + " SET a = a + 1";
    default:
      return "INSERT INTO " + table + " (a, b) VALUES (" + number + ", printf('%." + number +
             "0c', 'x'))";
  }
}

void start_from(TestEngine& engine, const std::string& settings) {
  const TemporaryDirectory directory;
  const fs::path file =
      make(directory, settings + "; CREATE TABLE t0 (id INTEGER PRIMARY KEY, a UNIQUE, b)");
  expect_ok(engine->accept(file));
  expect_ok(engine->make_snapshot_of(file, test_meta("n1"), {}));
  engine.detach_follower();
  expect_ok(engine->restore(file));
}

TEST_CASE("sqlite: pipelined and abandoned batches give the rows of plain SQLite") {
  const std::string kind = either_sqlite();
  for (unsigned seed = 0; seed < 12; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    TestEngine one(kind);
    TestEngine two(kind);
    const std::string settings = "PRAGMA page_size = " + std::to_string(512 << seed % 4 * 2) +
                                 "; PRAGMA auto_vacuum = " + std::to_string(seed % 3);
    for (TestEngine* const engine : {&one, &two}) start_from(*engine, settings);
    SQLite::Database plain(":memory:", SQLite::OPEN_READWRITE);
    plain.exec("CREATE TABLE t0 (id INTEGER PRIMARY KEY, a UNIQUE, b)");
    TestEngine* leader = &one;
    std::deque<std::pair<Parts, std::vector<std::string>>> undecided;
    for (std::uint64_t step = 0, index = 0; step < 150; ++step) {
      const std::vector<std::string> sql{random_sql(random), random_sql(random),
                                         random_sql(random)};
      undecided.emplace_back(seal(**leader, sql, random() % 2 == 0 ? 700 : 1'000'000), sql);
      for (; !undecided.empty() && random() % 5 < 3; undecided.pop_front()) {
        ++index;
        for (TestEngine* const engine : {&one, &two})
          apply_changes(**engine, undecided.front().first, {index, 1});
        for (const std::string& each : undecided.front().second) plain.tryExec(each);
      }
      if (random() % 15 != 0) continue;
      undecided.clear();
      (*leader)->drop_draft();
      leader = leader == &one ? &two : &one;
      if (random() % 2 == 0) leader->reopen();
    }
    CHECK(one.content() == two.content());
    CHECK(two.value("PRAGMA integrity_check") == text("ok"));
    for (const std::string table : {"t0", "t1", "t2"}) {
      const std::string all = "SELECT '' || total(id * a + length(b)) || count(*) FROM " + table;
      REQUIRE(two.query(all).has_value() == plain.tableExists(table));
      if (plain.tableExists(table))
        CHECK(two.value(all) == text(plain.execAndGet(all).getString()));
    }
  }
}

TEST_CASE("sqlite: changes that were made for other pages are refused") {
  TestEngine engine(either_sqlite());
  engine.apply({"CREATE TABLE t (a)"});
  seal(*engine, {"INSERT INTO t VALUES (1)"}, 1'000);
  const Parts second = seal(*engine, {"INSERT INTO t VALUES (2)"}, 1'000);
  CHECK(engine->apply(second.front()).error().code == ErrorCode::corrupt);
  CHECK(engine.value("SELECT count(*) FROM t") == integer(0));
}

TEST_CASE("sqlite: VACUUM shrinks the database while a reader goes on, and is all or nothing") {
  TestEngine engine(either_sqlite());
  engine.apply({"CREATE TABLE t (id INTEGER PRIMARY KEY, b)",
                "INSERT INTO t WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 500) "
                "SELECT i, randomblob(4000) FROM n",
                "DELETE FROM t WHERE id > 50"});
  const auto pages = [&engine] {
    return std::get<std::int64_t>(engine.value("PRAGMA page_count"));
  };
  const std::int64_t before = pages();
  engine.failure(transaction({statement("DELETE FROM t"), statement("VACUUM"),
                              statement("INSERT INTO absent VALUES (1)")}));
  const auto reader = expect_value(engine->open_content_reader());
  expect_value(reader->pin());
  engine.apply({"VACUUM"});
  CHECK(pages() < before / 8);
  CHECK(engine.value("SELECT count(*) FROM t") == integer(50));
  CHECK(expect_value(reader->content_digest()) == engine.content());
}

TEST_CASE("sqlite: VACUUM gives the space back to the file system") {
  TestEngine engine(either_sqlite());
  engine.apply(
      {"CREATE TABLE t (b)", "INSERT INTO t VALUES (randomblob(9000000))", "DELETE FROM t"});
  engine.reopen();
  REQUIRE(fs::file_size(engine.file()) > 9'000'000);
  engine.apply({"VACUUM"});
  CHECK(fs::file_size(engine.file()) < 2'000'000);
}

TEST_CASE("sqlite: the file, the state and the checksums meet again after a power cut") {
  const std::string kind = either_sqlite();
  TestEngine engine(kind);
  engine.detach_follower();
  const auto change = [](std::uint64_t index) {
    return MetaChange{.clock_us = static_cast<std::int64_t>(index) * 1'000,
                      .outcomes = {{"k" + std::to_string(index), 1'000'000, "o"}}};
  };
  const auto kept = [&engine](std::uint64_t index, const char* suffix) {
    return engine.directory() / (std::to_string(index) + suffix);
  };
  constexpr std::uint64_t kCheckpoint = 2;
  constexpr std::uint64_t kLast = 5;
  std::vector<Parts> log(1);
  for (std::uint64_t index = 1; index <= kLast; ++index) {
    log.push_back(seal(*engine, {"CREATE TABLE t" + std::to_string(index) + " AS SELECT 1"}, 100));
    apply_changes(*engine, log.back(), {index, 1}, change(index));
    if (index == kCheckpoint) expect_value(engine->flush());
    for (const char* suffix : {"", "-wal", "-state", "-state-wal"})
      fs::copy_file(with_suffix(engine.file(), suffix), kept(index, suffix));
  }
  for (std::uint64_t in_file = kCheckpoint; in_file <= kLast; ++in_file) {
    for (std::uint64_t in_state = 1; in_state <= kLast; ++in_state) {
      INFO("file " << in_file << ", state " << in_state);
      const TemporaryDirectory directory;
      const fs::path file = directory.path() / "data.db";
      for (const char* suffix : {"", "-wal"})
        fs::copy_file(kept(in_file, suffix), with_suffix(file, suffix));
      for (const char* suffix : {"-state", "-state-wal"})
        fs::copy_file(kept(in_state, suffix), with_suffix(file, suffix));
      const auto opened = expect_value(open_test_engine(kind, file));
      CHECK(opened->missing_entries().last == std::max(in_file, in_state));
      for (std::uint64_t index = opened->missing_entries().after + 1; index <= kLast; ++index)
        apply_changes(*opened, log[index], {index, 1}, change(index));
      CHECK(expect_value(opened->read_meta()) == expect_value(engine->read_meta()));
      CHECK(expect_value(expect_value(opened->open_content_reader())->content_digest()) ==
            engine.content());
    }
  }
}

TEST_CASE("sqlite: indexes on expressions are rebuilt after another version has written the file") {
  const TemporaryDirectory directory;
  // Another SQLite would have computed other entries, as this one has for the former definition.
  const fs::path file = make(directory, "CREATE TABLE t (x); INSERT INTO t VALUES (1.26)");
  TestEngine engine(either_sqlite());
  engine.detach_follower();
  expect_ok(engine->accept(file));
  make(directory,
       "CREATE INDEX i ON t (round(x, 1)); PRAGMA writable_schema = ON; "
       "UPDATE sqlite_schema SET sql = replace(sql, 'x, 1', 'x, 2')");
  constexpr off_t kVersionField = 96;
  REQUIRE(::pwrite(File(file, O_WRONLY).descriptor(), "\0\x2e\x63\x01", 4, kVersionField) == 4);
  expect_ok(engine->make_snapshot_of(file, test_meta("n1"), {}));
  expect_ok(engine->restore(file));
  REQUIRE(engine.value("PRAGMA integrity_check") != text("ok"));
  CHECK(engine->needs_batch());
  engine.apply(Batch{transaction({})});
  CHECK_FALSE(engine->needs_batch());
  CHECK(engine.value("PRAGMA integrity_check") == text("ok"));
}

}  // namespace
}  // namespace quorate::testing
