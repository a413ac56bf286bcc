// Tests that SQLite's write-ahead log never meets the conditions for this bug:
// https://sqlite.org/wal.html#walresetbug
#include <fcntl.h>
#include <sqlite3.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cstdarg>
#include <cstring>
#include <thread>

#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

// Offsets in the wal-index, as defined by SQLite's file format: https://sqlite.org/walformat.html
constexpr off_t kCheckpointLock = 121;
constexpr std::size_t kLogPagesAt = 16;
constexpr std::size_t kCopiedPagesAt = 96;

std::thread::id writer;
std::atomic<int> begun_beside_writer = 0;
std::atomic<int> begun_with_nothing_to_copy = 0;

std::uint32_t number_at(const std::array<char, 100>& index, std::size_t at) {
  std::uint32_t number = 0;
  std::memcpy(&number, index.data() + at, sizeof(number));
  return number;
}

// SQLite calls this instead of fcntl(). A checkpoint begins by taking a lock.
int watched_fcntl(int file, int command, ...) {
  va_list arguments;
  va_start(arguments, command);
  void* const argument = va_arg(arguments, void*);
  va_end(arguments);
  const bool locks = command == F_SETLK || command == F_SETLKW;
  const auto* lock = static_cast<const flock*>(argument);
  std::array<char, 100> index{};
  if (locks && lock->l_type == F_WRLCK && lock->l_start == kCheckpointLock && lock->l_len == 1 &&
      std::this_thread::get_id() != writer &&
      ::pread(file, index.data(), index.size(), 0) == static_cast<ssize_t>(index.size())) {
    ++begun_beside_writer;
    if (number_at(index, kCopiedPagesAt) >= number_at(index, kLogPagesAt))
      ++begun_with_nothing_to_copy;
  }
  return ::fcntl(file, command, argument);
}

struct Watch {
  Watch() {
    writer = std::this_thread::get_id();
    REQUIRE(vfs->xSetSystemCall(vfs, "fcntl",
                                reinterpret_cast<sqlite3_syscall_ptr>(watched_fcntl)) == SQLITE_OK);
  }
  ~Watch() { vfs->xSetSystemCall(vfs, "fcntl", nullptr); }
  sqlite3_vfs* const vfs = sqlite3_vfs_find("unix");
};

TEST_CASE(
    "sqlite: no checkpoint begins beside the writer while the writer may start the log over") {
  const Watch watch;
  for (std::uint64_t transactions = 1; transactions <= 5; ++transactions) {
    TestEngine engine("sqlite");
    engine.detach_follower();
    engine.apply({"CREATE TABLE t (a)"});
    // Each transaction is large enough to trigger a checkpoint. After the last one, nothing is
    // committed until that checkpoint is done.
    for (std::uint64_t i = 0; i < transactions; ++i) {
      const Statement replace =
          statement("REPLACE INTO t (rowid, a) VALUES (1, randomblob(9000000))");
      engine.apply(Batch{transaction({replace})});
    }
  }
  CHECK(begun_beside_writer > 0);
  CHECK(begun_with_nothing_to_copy == 0);
}

TEST_CASE("sqlite: the writer does not wait while a huge transaction is copied from the log") {
  const Watch watch;
  TestEngine engine("sqlite");
  engine.detach_follower();
  engine.apply({"CREATE TABLE t (a)"});
  engine.apply({"INSERT INTO t VALUES (randomblob(40000000)), (randomblob(40000000))"});
  const int before = begun_beside_writer;
  // New pages would bypass the log.
  engine.apply({"UPDATE t SET a = zeroblob(40000000)"});
  const std::filesystem::path log = engine.file().string() + "-wal";
  for (int checks = 0; checks < 6'000 && std::filesystem::file_size(log) != 0; ++checks) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
    expect_ok(engine->check_health());
  }
  CHECK(begun_beside_writer > before);
  CHECK(std::filesystem::file_size(log) == 0);
  CHECK(engine.value("SELECT sum(length(a)) FROM t") == integer(80'000'000));
}

}  // namespace
}  // namespace quorate::testing
