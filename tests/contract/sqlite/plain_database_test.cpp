// Tests what only a plain database has: the stamp in its header, its size limit, and its small
// footprint. Also tests that the files of `main` keep an earlier release out.
#include <fstream>
#include <iterator>
#include <thread>

#include "base/files/file.hpp"
#include "engines/memory/memory_engine.hpp"
#include "engines/sqlite/read/database_inspection.hpp"
#include "tests/contract/sqlite/foreign_files.hpp"

namespace quorate::testing {
namespace {

namespace fs = std::filesystem;

std::string whole_file(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

std::int64_t number_from_outside(const fs::path& file, const std::string& sql) {
  return SQLite::Database(file.string(), SQLite::OPEN_READWRITE).execAndGet(sql).getInt64();
}

std::unique_ptr<ReplicatedEngine> new_plain(const fs::path& file, Position created = {7, 2}) {
  auto engine = expect_value(open_test_engine(kPlainSqlite, file));
  ClusterMeta meta = test_meta("n2");
  meta.cluster_id = "c1/00000000000000aa";
  meta.applied = created;
  expect_ok(engine->write_meta(meta));
  return engine;
}

std::vector<std::string> sealed_changes(ReplicatedEngine& engine, const std::string& sql,
                                        const PrepareLimits& limits = {}) {
  PreparedBatch prepared = expect_value(prepare_batch(engine, batch({sql}), limits));
  REQUIRE(prepared.outcome().transactions.at(0).has_value());
  return take_changes(prepared);
}

std::ptrdiff_t entries_in(const fs::path& directory) {
  return std::distance(fs::directory_iterator(directory), {});
}

TEST_CASE("plain: a closed database is two small files, and has no table of Quorate's") {
  const TemporaryDirectory directory;
  const fs::path file = directory.path() / "data.db";
  auto engine = new_plain(file);
  CHECK(engine->size_bytes() == 4'096);
  CHECK_FALSE(engine->needs_batch());
  apply_changes(*engine, sealed_changes(*engine, "CREATE TABLE t AS SELECT 1"), {9, 3});
  CHECK(expect_value(expect_value(engine->open_reader())->pin()) == Position{9, 3});
  const auto meta = expect_value(engine->read_meta());
  engine.reset();
  CHECK(entries_in(directory.path()) == 2);
  CHECK(fs::file_size(file) == 8'192);
  CHECK(fs::file_size(with_suffix(file, "-state")) <= 48UL * 1024);
  CHECK(whole_file(file).substr(72, 8) == std::string("\0\0\0\0\0\0\0\x09", 8));
  CHECK(number_from_outside(file, "SELECT count(*) FROM sqlite_schema") == 1);
  CHECK(expect_value(inspect_database(file)).meta == meta);
}

TEST_CASE("plain: an open database takes few descriptors, and gives all back") {
  const TemporaryDirectory directory;
  const std::ptrdiff_t before = entries_in("/proc/self/fd");
  for (std::uint64_t index = 8; index < 10; ++index) {
    const fs::path file = directory.path() / "data.db";
    const auto engine =
        index == 8 ? new_plain(file) : expect_value(open_test_engine(kPlainSqlite, file));
    const std::string table = "t" + std::to_string(index);
    apply_changes(*engine, sealed_changes(*engine, "CREATE TABLE " + table + " (a)"), {index, 2},
                  {.outcomes = {{table, 1'000, "o"}}});
    const auto reader = expect_value(engine->open_reader());
    CHECK(expect_value(reader->query({.sql = "SELECT * FROM " + table})).index == index);
    CHECK(entries_in("/proc/self/fd") - before <= 8);
  }
  CHECK(entries_in("/proc/self/fd") == before);
}

TEST_CASE("plain: a creation that a power cut has interrupted leaves no meta") {
  for (const std::size_t size : {0, 4'096}) {
    const TemporaryDirectory directory;
    const fs::path file = directory.path() / "data.db";
    new_plain(file);
    std::ofstream(file, std::ios::binary) << std::string(size, '\0');
    CHECK_FALSE(expect_value(expect_value(open_test_engine(kPlainSqlite, file))->read_meta()));
    expect_ok(new_plain(file)->check_health());
  }
}

TEST_CASE("plain: a wrong or missing stamp, and another database's state, are noticed") {
  const TemporaryDirectory directory;
  const fs::path file = directory.path() / "data.db";
  new_plain(file);
  const std::string sound = whole_file(file);
  const auto error_with = [&file](const std::string& bytes) {
    std::ofstream(file, std::ios::binary) << bytes;
    const auto engine = open_test_engine(kPlainSqlite, file);
    if (!engine) return engine.error().code;
    CHECK_FALSE((*engine)->read_meta().has_value());
    const Result<void> health = (*engine)->check_health();
    REQUIRE_FALSE(health.has_value());
    return health.error().code;
  };
  for (std::size_t at = 72; at < 92; ++at) {
    std::string flipped = sound;
    flipped[at] ^= 1;
    CHECK(error_with(flipped) == ErrorCode::quarantined);
  }
  CHECK(error_with(std::string(sound).replace(72, 20, 20, '\0')) == ErrorCode::quarantined);
  new_plain(directory.path() / "other.db");
  CHECK(error_with(whole_file(directory.path() / "other.db")) == ErrorCode::quarantined);
}

TEST_CASE("plain: a damaged first page is neither read nor stamped again") {
  const TemporaryDirectory directory;
  const fs::path file = directory.path() / "data.db";
  new_plain(file);
  std::string bytes = whole_file(file);
  bytes[2'000] ^= 1;
  std::ofstream(file, std::ios::binary) << bytes;
  const auto engine = expect_value(open_test_engine(kPlainSqlite, file));
  const auto reader = engine->open_reader();
  CHECK_FALSE((reader && (*reader)->query({.sql = "SELECT 1"})));
  CHECK_FALSE(engine->commit_at({8, 2}).has_value());
}

TEST_CASE("plain: another program's rows are distrusted until the content is trusted") {
  TestEngine engine(kPlainSqlite);
  engine.detach_follower();
  engine.apply({"CREATE TABLE t (a)"});
  SQLite::Database(engine.file().string(), SQLite::OPEN_READWRITE).exec("INSERT INTO t VALUES (1)");
  CHECK_FALSE(engine->check_health().has_value());
  expect_ok(engine->trust_content());
  engine.apply({"INSERT INTO t VALUES (2)"});
  engine.reopen();
  CHECK(engine.content().tables.at("t").rows == 2);
  CHECK(expect_value(engine->read_meta())->node_id == "n1");
}

TEST_CASE("plain: after another program's VACUUM, only a copy that was closed can be trusted") {
  const TemporaryDirectory directory;
  const fs::path file = directory.path() / "data.db";
  const fs::path cut = directory.path() / "cut.db";
  auto engine = new_plain(file);
  const auto changes = sealed_changes(*engine, "CREATE TABLE t (a)");
  apply_changes(*engine, changes, {20, 5}, {.clock_us = 99});
  for (const char* suffix : {"", "-wal", "-state", "-state-wal"})
    fs::copy_file(with_suffix(file, suffix), with_suffix(cut, suffix));
  engine.reset();
  for (const fs::path& each : {file, cut})
    SQLite::Database(each.string(), SQLite::OPEN_READWRITE).exec("VACUUM");
  CHECK_FALSE(open_test_engine(kPlainSqlite, cut).has_value());
  engine = expect_value(open_test_engine(kPlainSqlite, file));
  CHECK(engine->read_meta().error().code == ErrorCode::corrupt);
  expect_ok(engine->trust_content());
  CHECK(expect_value(engine->read_meta())->applied == Position{20, 5});
  expect_ok(engine->check_health());
}

TEST_CASE("plain: the replay brings the term and the clock up to the stamp") {
  const TemporaryDirectory directory;
  const fs::path file = directory.path() / "data.db";
  const auto engine = new_plain(file);
  const auto changes = sealed_changes(*engine, "CREATE TABLE t (a)");
  apply_changes(*engine, changes, {20, 5}, {.clock_us = 99});
  const fs::path cut = directory.path() / "cut.db";
  for (const char* suffix : {"", "-wal", "-state", "-state-wal"})
    fs::copy_file(with_suffix(file, suffix), with_suffix(cut, suffix));
  const auto opened = expect_value(open_test_engine(kPlainSqlite, cut));
  CHECK(expect_value(opened->read_meta())->cluster_id == "c1/00000000000000aa");
  CHECK(opened->missing_entries().after == 7);
  CHECK(opened->missing_entries().last == 20);
  apply_changes(*opened, changes, {20, 5}, {.clock_us = 99});
  CHECK(expect_value(opened->read_meta()) == expect_value(engine->read_meta()));
  CHECK(expect_value(expect_value(opened->open_reader())->pin()) == Position{20, 5});
}

TEST_CASE("plain: a database shrinks to its first page and grows again, also in a replay") {
  const TemporaryDirectory directory;
  const fs::path file = directory.path() / "data.db";
  const auto engine = new_plain(file);
  const auto reader = expect_value(engine->open_reader());
  const std::string fill = "CREATE TABLE t AS SELECT zeroblob(50000) AS a";
  std::vector<std::vector<std::string>> log;
  for (const std::string& sql :
       std::vector<std::string>{fill, "DROP TABLE t", "VACUUM", "PRAGMA auto_vacuum = FULL", fill,
                                "DROP TABLE t", fill}) {
    CAPTURE(sql);
    log.push_back(sealed_changes(*engine, sql));
    apply_changes(*engine, log.back(), {10 * log.size(), 2});
    CHECK(expect_value(reader->query({.sql = "SELECT 1"})).index == 10 * log.size());
    if (sql == "VACUUM") CHECK(engine->size_bytes() == 4'096);
    const fs::path cut = directory.path() / std::to_string(log.size());
    for (const char* suffix : {"", "-wal", "-state", "-state-wal"})
      fs::copy_file(with_suffix(file, suffix), with_suffix(cut, suffix));
    const auto opened = expect_value(open_test_engine(kPlainSqlite, cut));
    for (std::size_t i = 0; i < log.size(); ++i) apply_changes(*opened, log[i], {10 * (i + 1), 2});
    CHECK(expect_value(opened->read_meta()) == expect_value(engine->read_meta()));
    expect_value(expect_value(opened->open_content_reader())->content_digest());
  }
}

TEST_CASE("plain: a database is forked from main and back, by way of a base for its kind") {
  TestEngine first("sqlite");
  TestEngine plain(kPlainSqlite);
  TestEngine last("sqlite");
  first.apply({"CREATE TABLE t AS SELECT 1 AS a"});
  for (const auto& [from, to] : {std::pair(&first, &plain), std::pair(&plain, &last)}) {
    const fs::path base = to->directory() / "base";
    to->detach_follower();
    expect_value((*from)->snapshot(base));
    CHECK((*to)->restore(base).error().code == ErrorCode::corrupt);
    expect_value((*from)->backup(base));
    CHECK(whole_file(base).substr(72, 20) == std::string(20, '\0'));
    expect_ok((*from)->accept(base));
    CHECK_FALSE((*to)->make_snapshot_of(base, test_meta("n1"), {}));
    expect_ok((*to)->accept(base));
    expect_ok((*to)->make_snapshot_of(base, test_meta("n1"), {}));
    expect_ok((*to)->restore(base));
    // A plain database notes each restore for its mounts.
    ContentDigest content = to->content();
    CHECK(content.tables.erase("_cluster_history") == (to == &plain ? 1 : 0));
    CHECK(content == first.content());
  }
  CHECK(number_from_outside(plain.file(), "SELECT count(*) FROM sqlite_schema") == 1);
  const Result<void> applied = plain->apply(sealed_changes(*first, "DELETE FROM t").front());
  CHECK(applied.error().code == ErrorCode::corrupt);
}

TEST_CASE("plain: a size limit holds exactly with batches in flight, and rows can be deleted") {
  for (const std::string name : {kPlainSqlite, "memory"}) {
    CAPTURE(name);
    const TemporaryDirectory directory;
    const EngineOptions options{.uri = directory.path() / "db", .policy = kPlainPolicy};
    const auto engine = expect_value(name == "memory" ? open_memory_engine(options)
                                                      : open_engine("sqlite", options));
    expect_ok(engine->write_meta(test_meta("n1")));
    expect_ok(engine->execute("CREATE TABLE t (a TEXT)"));
    constexpr std::uint64_t kLimit = 20UL * 4'096;
    const auto limits = [&] {
      return PrepareLimits{.growth_bytes = kLimit - engine->size_bytes()};
    };
    const std::string insert = "INSERT INTO t VALUES ('" + std::string(3'000, 'x') + "')";
    std::vector<std::vector<std::string>> in_flight;
    while (in_flight.size() < 100) {
      auto prepared = prepare_batch(*engine, batch({insert}), limits());
      if (!prepared) CHECK(prepared.error().code == ErrorCode::disk_full);
      if (!prepared) break;
      in_flight.push_back(take_changes(*prepared));
    }
    std::uint64_t index = 0;
    for (const auto& parts : in_flight) apply_changes(*engine, parts, {++index, 1});
    CHECK(engine->size_bytes() <= kLimit);
    CHECK(engine->size_bytes() > kLimit - 4'096);
    apply_changes(*engine, sealed_changes(*engine, "DELETE FROM t", {.growth_bytes = 0}),
                  {++index, 1});
    apply_changes(*engine, sealed_changes(*engine, insert, limits()), {++index, 1});
  }
}

TEST_CASE("plain: databases are written at the same time, each batch on another thread") {
  const TemporaryDirectory directory;
  std::vector<std::unique_ptr<ReplicatedEngine>> engines;
  for (const char* name : {"a", "b", "c"}) engines.push_back(new_plain(directory.path() / name));
  for (int round = 0; round < 10; ++round) {
    std::vector<std::jthread> threads;
    for (const auto& engine : engines) {
      threads.emplace_back([&engine, round] {
        const Batch one = batch({round == 0 ? "CREATE TABLE t (a)" : "INSERT INTO t VALUES (1)"});
        CHECK((engine->prepare(one, {.memory_bytes = 1'000'000}) && engine->commit({})));
      });
    }
  }
  for (const auto& engine : engines) {
    const auto reader = expect_value(engine->open_content_reader());
    CHECK(expect_value(reader->content_digest()).tables.at("t").rows == 9);
  }
}

TEST_CASE("sqlite: the files of main get format 4 with the first further database, and keep it") {
  const auto formats_of = [](TestEngine& engine) {
    engine.reopen();
    expect_ok(engine->check_health());
    return std::pair(
        number_from_outside(engine.file(), "SELECT format FROM _cluster_meta"),
        number_from_outside(with_suffix(engine.file(), "-state"), "PRAGMA user_version"));
  };
  using Formats = std::pair<std::int64_t, std::int64_t>;
  TestEngine engine("sqlite");
  engine.detach_follower();
  expect_ok(engine->commit_at({1, 1}, {.membership = Membership{}}));
  CHECK(formats_of(engine) == Formats{3, 3});
  expect_ok(
      engine->commit_at({2, 1}, {.membership = Membership{.format = ClusterFormat::databases}}));
  CHECK(formats_of(engine) == Formats{4, 4});

  TestEngine restored("sqlite", "n2");
  restored.detach_follower();
  expect_value(engine->snapshot(engine.directory() / "snapshot"));
  expect_ok(restored->restore(engine.directory() / "snapshot"));
  CHECK(formats_of(restored) == Formats{4, 4});
  expect_ok(restored->write_meta(test_meta("n2")));
  CHECK(formats_of(restored) == Formats{4, 4});

  TestEngine told("sqlite", "n3");
  told.detach_follower();
  expect_ok(told->write_meta(expect_value(engine->read_meta()).value()));
  CHECK(formats_of(told) == Formats{4, 4});
}

}  // namespace
}  // namespace quorate::testing
