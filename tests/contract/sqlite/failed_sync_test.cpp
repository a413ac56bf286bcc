// Tests a disk that fails to make SQLite's write-ahead log durable.
#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <chrono>

#include "base/files/file.hpp"
#include "tests/contract/support.hpp"

namespace {

std::atomic<bool> disk_refuses = false;

int sync_by(long call, int file) {
  if (!disk_refuses) return static_cast<int>(::syscall(call, file));
  errno = EIO;
  return -1;
}

}  // namespace

// These replace the system's functions, for SQLite too.
extern "C" int fsync(int file) {
  return sync_by(SYS_fsync, file);
}
extern "C" int fdatasync(int file) {
  return sync_by(SYS_fdatasync, file);
}

namespace quorate::testing {
namespace {

namespace fs = std::filesystem;

TEST_CASE(
    "sqlite: after a failed sync the write-ahead log is written again before anything rests on "
    "it") {
  TestEngine engine("sqlite");
  engine.apply({"CREATE TABLE t (a)", "INSERT INTO t VALUES (1)"});
  disk_refuses = true;
  CHECK(engine->flush().error().code == ErrorCode::io_error);
  disk_refuses = false;
  const fs::path log = with_suffix(engine.file(), "-wal");
  const std::uint64_t size = fs::file_size(log);
  REQUIRE(size > 0);
  const auto long_ago = fs::file_time_type::clock::now() - std::chrono::hours(1);
  fs::last_write_time(log, long_ago);
  engine.reopen();
  // The log was written again, instead of trusting the system's cache.
  CHECK(fs::file_size(log) == size);
  CHECK(fs::last_write_time(log) > long_ago + std::chrono::minutes(1));
  CHECK(engine.value("SELECT a FROM t") == integer(1));
  expect_value(engine->flush());
}

TEST_CASE("sqlite: pages that bypass the write-ahead log are not committed after a failed sync") {
  TestEngine engine(either_sqlite());
  engine.detach_follower();
  engine.apply({"CREATE TABLE t (a)"});
  expect_value(engine->prepare(batch({"INSERT INTO t VALUES (randomblob(2000000))"}), {}));
  const std::string changes = expect_value(engine->changes(4'000'000)).bytes;
  disk_refuses = true;
  const Result<void> applied = engine->apply(changes);
  disk_refuses = false;
  REQUIRE_FALSE(applied);
  CHECK(applied.error().code == ErrorCode::io_error);
  engine.reopen();
  apply_changes(*engine, {changes}, {2, 1});
  CHECK(engine.value("SELECT length(hex(a)) FROM t") == integer(4'000'000));
}

TEST_CASE("plain: a database that may not have been synced at its creation is synced when opened") {
  const TemporaryDirectory directory;
  const fs::path file = directory.path() / "data.db";
  expect_ok(expect_value(open_test_engine(kPlainSqlite, file))->write_meta(test_meta("n1")));
  disk_refuses = true;
  const bool has_opened = open_test_engine(kPlainSqlite, file).has_value();
  disk_refuses = false;
  CHECK_FALSE(has_opened);
  CHECK(expect_value(expect_value(open_test_engine(kPlainSqlite, file))->read_meta()));
}

}  // namespace
}  // namespace quorate::testing
