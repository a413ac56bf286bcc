// Tests power cuts, full disks, writes by other programs, and long-running readers.
#include <fcntl.h>
#include <linux/magic.h>
#include <sqlite3.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <fstream>

#include "base/files/file.hpp"
#include "engines/registry.hpp"
#include "engines/sqlite/pages/files/write_ahead_log.hpp"
#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/support.hpp"

namespace {

// The bytes of any file that this thread has asked the system to start writing to the disk.
thread_local std::uint64_t writeback_started_bytes = 0;

}  // namespace

// Replaces the system's function.
extern "C" int sync_file_range(int file, off64_t offset, off64_t count, unsigned flags) {
  if ((flags & SYNC_FILE_RANGE_WRITE) != 0)
    writeback_started_bytes += static_cast<std::uint64_t>(count);
  return static_cast<int>(::syscall(SYS_sync_file_range, file, offset, count, flags));
}

namespace quorate::testing {
namespace {

namespace fs = std::filesystem;

// Runs SQL as another program would.
void write_from_outside(const fs::path& file, const std::string& sql) {
  sqlite3* database = nullptr;
  REQUIRE(sqlite3_open(file.c_str(), &database) == SQLITE_OK);
  REQUIRE(sqlite3_exec(database, sql.c_str(), nullptr, nullptr, nullptr) == SQLITE_OK);
  REQUIRE(sqlite3_close(database) == SQLITE_OK);
}

// Returns the number of pages of the file that the system still has to write to disk. nullopt if
// Linux does not report it (before 6.5, or in memory).
std::optional<std::uint64_t> unwritten_pages(const fs::path& path) {
  struct {
    // A length of 0 means the whole file.
    std::uint64_t offset = 0, length = 0;
  } const range;
  struct {
    std::uint64_t cached = 0, dirty = 0, under_writeback = 0, evicted = 0, recently_evicted = 0;
  } pages;
  constexpr long kCachestat = 451;
  const File file(path, O_RDONLY);
  REQUIRE(file.is_open());
  struct statfs system{};
  REQUIRE(::fstatfs(file.descriptor(), &system) == 0);
  if (system.f_type == TMPFS_MAGIC) return std::nullopt;
  if (::syscall(kCachestat, file.descriptor(), &range, &pages, 0) != 0) return std::nullopt;
  return pages.dirty;
}

TEST_CASE("sqlite: what commits have written goes to the disk bit by bit, before a checkpoint") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  writeback_started_bytes = 0;
  for (int i = 0; i < 40; ++i) {
    engine.apply(Batch{transaction({statement("INSERT INTO t VALUES (randomblob(100000))")})});
  }
  const fs::path log = with_suffix(engine.file(), "-wal");
  // There was no checkpoint yet, because it would have restarted the log.
  REQUIRE(fs::file_size(log) >= 4'000'000);
  constexpr std::uint64_t kMaxUnwrittenPages = 200;
  // The engine and its follower each have such a log. This holds on every file system.
  CHECK(writeback_started_bytes / 2 > fs::file_size(log) - (kMaxUnwrittenPages * 4'096));
  if (const auto pages = unwritten_pages(log)) CHECK(*pages < kMaxUnwrittenPages);
}

TEST_CASE("sqlite: another program's write quarantines the node") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  expect_ok(engine->check_health());
  write_from_outside(engine.file(), "SELECT * FROM t");
  expect_ok(engine->check_health());
  engine.apply({"INSERT INTO t VALUES (1)"});
  const fs::path snapshot = engine.directory() / "snapshot";
  expect_value(engine->snapshot(snapshot));

  SUBCASE("noticed by prepare") {
    write_from_outside(engine.file(), "INSERT INTO t VALUES (2)");
    CHECK(engine->prepare({}, {}).error().code == ErrorCode::quarantined);
  }
  SUBCASE("noticed by check_health") {
    write_from_outside(engine.file(), "UPDATE t SET a = 2");
  }
  SUBCASE("a file that was replaced") {
    fs::copy_file(engine.file(), engine.directory() / "copy");
    fs::rename(engine.directory() / "copy", engine.file());
  }
  SUBCASE("a log that was deleted") {
    fs::remove(with_suffix(engine.file(), "-wal"));
  }
  SUBCASE("a file that was emptied") {
    write_from_outside(engine.file(), "PRAGMA wal_checkpoint(TRUNCATE)");
    fs::resize_file(engine.file(), 0);
  }
  CHECK(engine->check_health().error().code == ErrorCode::quarantined);
  expect_ok(engine->restore(snapshot));
  expect_ok(engine->check_health());
  CHECK(engine.value("SELECT a FROM t") == integer(1));
  engine.apply({"INSERT INTO t VALUES (3)"});
}

TEST_CASE("sqlite: a database file that is older than its write-ahead log is not trusted") {
  TestEngine engine("sqlite");
  engine.detach_follower();
  engine.apply({"CREATE TABLE t (a)", "INSERT INTO t VALUES (1)"});
  write_from_outside(engine.file(), "PRAGMA wal_checkpoint(TRUNCATE)");
  const fs::path copy = engine.directory() / "copy.db";
  // As a program does that copies the files of a running node one after the other.
  for (const bool waits : {false, true}) {
    CAPTURE(waits);
    fs::copy_file(engine.file(), copy, fs::copy_options::overwrite_existing);
    if (waits) {
      engine.apply({"UPDATE t SET a = a + 1"});
      write_from_outside(engine.file(), "PRAGMA wal_checkpoint(TRUNCATE)");
    }
    engine.apply({"CREATE TABLE IF NOT EXISTS other (a)"});
    engine.apply({"INSERT INTO other VALUES (1)"});
    fs::copy_file(with_suffix(engine.file(), "-wal"), with_suffix(copy, "-wal"),
                  fs::copy_options::overwrite_existing);
    for (const char* suffix : {"-state", "-state-wal"}) {
      fs::copy_file(with_suffix(engine.file(), suffix), with_suffix(copy, suffix),
                    fs::copy_options::overwrite_existing);
    }
    const auto copied = expect_value(open_engine("sqlite", {.uri = copy.string()}));
    CHECK(copied->check_health().has_value() == !waits);
  }
}

TEST_CASE("sqlite: another program's checkpoint is no change, and hides none") {
  TestEngine engine("sqlite");
  engine.detach_follower();
  engine.apply({"CREATE TABLE t (a)"});
  for (const std::string mode : {"PASSIVE", "FULL", "RESTART", "TRUNCATE"}) {
    CAPTURE(mode);
    const std::string checkpoint = "PRAGMA wal_checkpoint(" + mode + ")";
    write_from_outside(engine.file(), checkpoint);
    expect_ok(engine->check_health());
    engine.apply({"INSERT INTO t VALUES (1)"});
    write_from_outside(engine.file(), checkpoint);
    engine.apply({"INSERT INTO t VALUES (2)"});
    write_from_outside(engine.file(), "INSERT INTO t VALUES (3); " + checkpoint);
    CHECK(engine->prepare({}, {}).error().code == ErrorCode::quarantined);
    expect_ok(engine->trust_content());
  }
}

TEST_CASE("sqlite: Quorate's own work is not taken for another program's") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  for (int i = 0; i < 20; ++i) {
    const auto reader = expect_value(engine->open_content_reader());
    expect_value(reader->pin());
    engine.apply(Batch{transaction({statement("INSERT INTO t VALUES (randomblob(1000000))")})});
    expect_value(engine->snapshot(engine.directory() / "snapshot"));
    expect_value(engine->flush());
    {
      expect_value(prepare_batch(*engine, batch({"DELETE FROM t", "DROP TABLE t"}), {}));
    }
    expect_ok(engine->check_health());
  }
  CHECK(engine.value("SELECT count(*) FROM t") == integer(20));
}

TEST_CASE(
    "sqlite: another program that holds the write lock fails the batch, and its write is noticed "
    "later") {
  TestEngine engine("sqlite");
  engine.detach_follower();
  engine.apply({"CREATE TABLE t (a)"});
  sqlite3* other = nullptr;
  REQUIRE(sqlite3_open(engine.file().c_str(), &other) == SQLITE_OK);
  REQUIRE(sqlite3_exec(other, "BEGIN IMMEDIATE; INSERT INTO t VALUES (1)", nullptr, nullptr,
                       nullptr) == SQLITE_OK);
  CHECK(engine->commit_at({2, 1}).error().code == ErrorCode::io_error);
  REQUIRE(sqlite3_exec(other, "COMMIT", nullptr, nullptr, nullptr) == SQLITE_OK);
  REQUIRE(sqlite3_close(other) == SQLITE_OK);
  CHECK(engine->prepare({}, {}).error().code == ErrorCode::quarantined);
}

// Copies the files as a power cut would leave them.
fs::path cut_power(const TestEngine& engine, const std::string& name) {
  const fs::path directory = engine.directory() / name;
  fs::create_directory(directory);
  for (const char* suffix : {"", "-wal", "-state", "-state-wal"}) {
    const fs::path file = engine.file().string() + suffix;
    if (fs::exists(file)) fs::copy_file(file, directory / file.filename());
  }
  return directory / engine.file().filename();
}

TEST_CASE("sqlite: after a power cut the content is as of a committed position") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  std::vector<Digest> digests{engine.digest()};
  std::vector<fs::path> cuts;
  for (int i = 0; i < 6; ++i) {
    const PreparedBatch held =
        expect_value(prepare_batch(*engine, batch({"INSERT INTO t VALUES (99)"}), {}));
    cuts.push_back(cut_power(engine, "cut" + std::to_string(i)));
    engine->rollback();
    engine.apply({"INSERT INTO t VALUES (1)"});
    digests.push_back(engine.digest());
    if (i == 3) expect_value(engine->flush());
  }
  for (std::size_t i = 0; i < cuts.size(); ++i) {
    const auto opened = expect_value(open_engine("sqlite", {.uri = cuts[i].string()}));
    const ClusterMeta meta = expect_value(opened->read_meta()).value();
    CHECK(meta.applied.index == i + 1);
    CHECK(meta.digest == digests[i]);
    Query query;
    query.sql = "SELECT count(*) FROM t WHERE a = 1";
    const QueryResult result = expect_value(expect_value(opened->open_reader())->query(query));
    CHECK(result.rows == std::vector<Row>{{integer(static_cast<std::int64_t>(i))}});
  }
}

TEST_CASE("sqlite: a log whose end is torn gives an earlier position") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  for (int i = 0; i < 5; ++i) engine.apply({"INSERT INTO t VALUES (1)"});
  const fs::path cut = cut_power(engine, "torn");
  fs::path log = cut;
  log += "-wal";
  fs::resize_file(log, fs::file_size(log) - 2'000);
  const auto opened = expect_value(open_engine("sqlite", {.uri = cut.string()}));
  CHECK(opened->missing_entries().last == 5);
  expect_ok(opened->check_health());
}

TEST_CASE("sqlite: a full disk fails the batch and leaves nothing behind") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  const Digest before = engine.digest();
  const Statement big = statement("INSERT INTO t VALUES (randomblob(1000000))");
  const Result<BatchOutcome> outcome =
      engine->prepare({transaction({statement("INSERT INTO t VALUES (1)")}), transaction({big})},
                      {.growth_bytes = 80'000});
  REQUIRE_FALSE(outcome.has_value());
  CHECK(outcome.error().code == ErrorCode::disk_full);
  CHECK(engine.digest() == before);
  expect_ok(engine->check_health());
  CHECK(engine.value("SELECT count(*) FROM t") == integer(0));
  engine.apply(Batch{transaction({big})});
  expect_ok(engine->check_health());
}

// The size of a write-ahead log with this limit, once a transaction of this size has reached it.
std::uintmax_t most_log_bytes(int limit_pages, std::uintmax_t transaction_bytes) {
  return (limit_pages + (transaction_bytes / 4'000) + 10) * 4'120;
}

TEST_CASE("sqlite: a long reader neither blocks the writer nor stops checkpoints for good") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  const auto log_bytes = [&] { return fs::file_size(engine.file().string() + "-wal"); };
  const auto write = [&] {
    const Statement replace =
        statement("REPLACE INTO t (rowid, a) VALUES (1, randomblob(8000000))");
    engine.apply(Batch{transaction({replace})});
  };
  const auto reader = expect_value(engine->open_content_reader());
  expect_value(reader->pin());
  for (int i = 0; i < 12; ++i) write();
  CHECK(log_bytes() > 150'000'000);
  CHECK(expect_value(engine->flush()) == 13);
  reader->unpin();
  for (int i = 0; i < 6; ++i) write();
  // If copying is slow, the log reaches its limit again. A write also clears the former value.
  CHECK(log_bytes() < most_log_bytes(pages::WriteAheadLog::kLeastLimitPages, 16'000'000));
}

TEST_CASE(
    "sqlite: the write-ahead log stays within its limit while transactions are as long as what is "
    "copied at once") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  for (int i = 0; i < 40; ++i) {
    const Statement replace =
        statement("REPLACE INTO t (rowid, a) VALUES (1, randomblob(9000000))");
    engine.apply(Batch{transaction({replace})});
    REQUIRE(fs::file_size(engine.file().string() + "-wal") <
            most_log_bytes(pages::WriteAheadLog::kLeastLimitPages, 18'000'000));
  }
}

TEST_CASE("sqlite: the write-ahead log is copied beside the writer, and started over") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)"});
  std::int64_t rows = 0;
  const auto write = [&] {
    ++rows;
    engine.apply(Batch{transaction({statement("INSERT INTO t VALUES (randomblob(500000))")})});
  };
  SUBCASE("by a connection of its own") {}
  SUBCASE("by the writer, when no further file can be opened") {
    engine.detach_follower();
    rlimit former{};
    REQUIRE(::getrlimit(RLIMIT_NOFILE, &former) == 0);
    const rlimit low{.rlim_cur = 3, .rlim_max = former.rlim_max};
    REQUIRE(::setrlimit(RLIMIT_NOFILE, &low) == 0);
    for (int i = 0; i < 200; ++i) write();
    REQUIRE(::setrlimit(RLIMIT_NOFILE, &former) == 0);
  }
  for (int i = 0; i < 300; ++i) write();
  CHECK(fs::file_size(engine.file().string() + "-wal") <
        most_log_bytes(pages::WriteAheadLog::kMostLimitPages, 500'000));
  CHECK(fs::file_size(engine.file()) > 80'000'000);
  CHECK(engine.value("SELECT count(*) FROM t") == integer(rows));
  engine.reopen();
  CHECK(engine.value("SELECT count(*) FROM t") == integer(rows));
}

TEST_CASE("sqlite: a large database has a longer write-ahead log, which has a limit too") {
  TestEngine engine("sqlite");
  engine.detach_follower();
  engine.apply({"CREATE TABLE t (a)"});
  std::uintmax_t longest = 0;
  // Larger rows would bypass the log.
  for (int i = 0; i < 800; ++i) {
    engine.apply({"INSERT INTO t VALUES (zeroblob(500000))"});
    longest = std::max(longest, fs::file_size(engine.file().string() + "-wal"));
  }
  CHECK(longest > pages::WriteAheadLog::kLeastLimitPages * 4'120UL);
  CHECK(longest < most_log_bytes(pages::WriteAheadLog::kMostLimitPages, 500'000));
}

TEST_CASE("sqlite: what is no database is not opened") {
  const TemporaryDirectory directory;
  std::ofstream(directory.path() / "garbage") << std::string(10'000, 'x');
  CHECK(open_engine("sqlite", {.uri = (directory.path() / "garbage").string()}).error().code ==
        ErrorCode::corrupt);
  CHECK(open_engine("sqlite", {.uri = (directory.path() / "no" / "such").string()}).error().code ==
        ErrorCode::io_error);
}

TEST_CASE("sqlite: a restore that a crash has interrupted is done again") {
  TestEngine source("sqlite", "n1");
  source.apply({"CREATE TABLE t (a)", "INSERT INTO t VALUES (1)"});
  const fs::path snapshot = source.directory() / "snapshot";
  expect_value(source->snapshot(snapshot));
  TestEngine target("sqlite", "n2");
  target.detach_follower();
  const fs::path adopted = target.file().string() + ".restore";
  SUBCASE("before anything was changed") {
    fs::create_hard_link(snapshot, adopted);
  }
  SUBCASE("with another snapshot") {
    std::ofstream(adopted) << "of an earlier attempt";
    std::ofstream(adopted.string() + "-wal") << "its log";
  }
  SUBCASE("after the files were switched") {
    expect_ok(target->restore(snapshot));
    target.reopen();
  }
  expect_ok(target->restore(snapshot));
  fs::remove(snapshot);
  CHECK_FALSE(fs::exists(adopted));
  CHECK(target.value("SELECT a FROM t") == integer(1));
  CHECK(expect_value(target->read_meta())->node_id == "n2");
  target.apply({"INSERT INTO t VALUES (2)"});
  target.reopen();
  CHECK(target.value("SELECT count(*) FROM t") == integer(2));
  expect_ok(target->check_health());
}

TEST_CASE(
    "sqlite: a snapshot replaces a database that was cut short, and whose log does not fit it any "
    "more") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)", "INSERT INTO t VALUES (randomblob(1000000))"});
  const fs::path snapshot = engine.directory() / "snapshot";
  expect_value(engine->snapshot(snapshot));
  // Reopening copies the contents of the log into the database.
  engine.reopen();
  engine.apply({"INSERT INTO t VALUES (1)"});
  engine.detach_follower();
  fs::resize_file(engine.file(), fs::file_size(engine.file()) / 2);
  expect_ok(engine->restore(snapshot));
  CHECK(engine.value("SELECT count(*) FROM t") == integer(1));
  engine.apply({"INSERT INTO t VALUES (2)"});
  engine.reopen();
  CHECK(engine.value("SELECT count(*) FROM t") == integer(2));
}

TEST_CASE("sqlite: a damaged snapshot is not taken") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a UNIQUE)"});
  for (std::int64_t i = 0; i < 200; ++i) {
    engine.apply(Batch{transaction({statement("INSERT INTO t VALUES (hex(randomblob(100)))")})});
  }
  const fs::path snapshot = engine.directory() / "snapshot";
  expect_value(engine->snapshot(snapshot));
  CHECK_FALSE(fs::exists(snapshot.string() + "-wal"));
  std::fstream file(snapshot, std::ios::in | std::ios::out | std::ios::binary);
  file.seekp(12 * 4096 + 100);
  file << std::string(3000, 'z');
  file.close();
  CHECK(engine->restore(snapshot).error().code == ErrorCode::corrupt);
  CHECK(engine.value("SELECT count(*) FROM t") == integer(200));
  for (const auto& entry : fs::directory_iterator(engine.directory())) {
    CHECK(entry.path().string().find(".restore") == std::string::npos);
  }
}

}  // namespace
}  // namespace quorate::testing
