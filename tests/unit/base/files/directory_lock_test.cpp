// Tests the lock that allows only one process at a time to host the witness of --witness-lock.
#include <doctest/doctest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <thread>

#include "base/files/directory_lock.hpp"
#include "base/files/disk.hpp"
#include "tests/idle_clock.hpp"

namespace quorate {
namespace {

const std::filesystem::path kDirectory =
    std::filesystem::temp_directory_path() / ("quorate-lock-" + std::to_string(::getpid()));

struct Directory {
  Directory() { std::filesystem::remove_all(kDirectory); }
  ~Directory() { std::filesystem::remove_all(kDirectory); }
};

bool is_free() {
  const auto taken = DirectoryLock::try_take(kDirectory, "node n2");
  REQUIRE(taken);
  return *taken != nullptr;
}

}  // namespace

TEST_CASE("one holds the lock at a time, and its file says who") {
  const Directory directory;
  auto held = DirectoryLock::try_take(kDirectory, "node n1");
  REQUIRE(held);
  REQUIRE(*held != nullptr);
  CHECK_FALSE(is_free());
  std::string holder;
  std::getline(std::ifstream(kDirectory / "lock"), holder);
  CHECK(holder == "node n1");
  held->reset();
  CHECK(is_free());
}

TEST_CASE("a process that dies leaves the lock to others") {
  const Directory directory;
  int ready[2];
  REQUIRE(::pipe(ready) == 0);
  const pid_t child = ::fork();
  if (child == 0) {
    const auto held = DirectoryLock::try_take(kDirectory, "child");
    const char yes = held && *held != nullptr ? 'y' : 'n';
    if (::write(ready[1], &yes, 1) != 1) ::_exit(1);
    ::pause();
  }
  char answer = 'n';
  REQUIRE(::read(ready[0], &answer, 1) == 1);
  CHECK(answer == 'y');
  CHECK_FALSE(is_free());
  ::kill(child, SIGKILL);
  ::waitpid(child, nullptr, 0);
  CHECK(is_free());
  ::close(ready[0]);
  ::close(ready[1]);
}

TEST_CASE_FIXTURE(testing::IdleClock,
                  "a log waits for the process that had it and was just killed") {
  const Directory directory;
  auto held = DirectoryLock::try_take(kDirectory, "child");
  REQUIRE(held);
  const std::jthread system([&held] {
    let_pass(std::chrono::milliseconds(100));
    held->reset();
  });
  CHECK(system_disk().lock_directory(kDirectory));
}

TEST_CASE("a folder that cannot be is an error, not a lock") {
  const auto refused = DirectoryLock::try_take("/proc/quorate", "node n1");
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == ErrorCode::io_error);
  CHECK(refused.error().message.starts_with("cannot lock /proc/quorate/lock: "));
}

}  // namespace quorate
