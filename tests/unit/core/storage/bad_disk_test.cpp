// Tests logs and snapshots on failing disks: power cuts, failed syncs, damage.
#include <doctest/doctest.h>

#include "core/storage/snapshot_files.hpp"
#include "tests/sim/sim_disk.hpp"
#include "tests/unit/core/storage/log_on_disk.hpp"

namespace quorate {
namespace {

constexpr std::uint64_t kSeeds = 50;

struct BadDisk {
  explicit BadDisk(std::uint64_t seed) : random(seed), disk(random) {}

  std::unique_ptr<FileLogStore> open_log(std::optional<Rule> broken = {}) {
    return open("log",
                {.segment_bytes = 2'000, .growth_bytes = 512, .disk = disk, .broken = broken});
  }

  sim::Random random;
  sim::SimDisk disk;
};

// The disk fails to sync a write, and the reopened log relies on what it finds. Returns true if a
// later power cut loses some of that.
bool forgets_after_failed_sync(std::uint64_t seed, std::optional<Rule> broken) {
  BadDisk bad(seed);
  auto log = bad.open_log(broken);
  REQUIRE(log->write({.append = {entry(1, 1, "first")}}));
  bad.disk.all_syncs_fail = true;
  REQUIRE_FALSE(log->write({.append = {entry(2, 1, std::string(1'500, 'x'))}}));
  log.reset();
  // While syncs fail, the log cannot be opened either.
  CHECK_FALSE(FileLogStore::open("log", {.disk = bad.disk, .broken = broken}));
  bad.disk.all_syncs_fail = false;
  log = bad.open_log(broken);
  const std::string relied_on = content_of(*log);
  log.reset();
  bad.disk.cut_power();
  return content_of(*bad.open_log(broken)) != relied_on;
}

TEST_CASE(
    "what a failed sync has left in the system's memory only is written again before it is relied "
    "on") {
  int forgotten = 0;
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    CHECK_FALSE(forgets_after_failed_sync(seed, std::nullopt));
    if (forgets_after_failed_sync(seed, Rule::rewrite_last_frame)) ++forgotten;
  }
  CHECK(forgotten > 0);
}

TEST_CASE("a log holds after a power cut what it has said to be durable") {
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    CAPTURE(seed);
    BadDisk bad(seed);
    auto log = bad.open_log();
    Index last = 0;
    for (int step = 0; step < 60; ++step) {
      const auto size = static_cast<std::size_t>(bad.random.between(1, 1'500));
      bad.disk.next_sync_fails = bad.random.chance(100);
      const bool written =
          log->write({.append = {entry(last + 1, 1, std::string(size, 'x'))}}).has_value();
      if (written) ++last;
      if (written && bad.random.chance(800)) continue;
      log.reset();
      if (bad.random.chance(500)) bad.disk.cut_power();
      bad.disk.all_syncs_fail = false;
      log = bad.open_log();
      REQUIRE(log->load()->last_index >= last);
      REQUIRE(log->load()->last_index <= last + 1);
      last = log->load()->last_index;
    }
  }
}

TEST_CASE("a log goes on in its last segment while no file can be created") {
  BadDisk bad(1);
  auto log = bad.open_log();
  Index last = 0;
  const auto write_some = [&] {
    for (int i = 0; i < 10; ++i) {
      ++last;
      REQUIRE(log->write({.append = {entry(last, 1, std::string(1'000, 'x'))}}));
    }
  };
  const auto segments = [&] { return bad.disk.list("log")->size(); };
  write_some();
  bad.disk.has_free_inodes = false;
  const std::size_t before = segments();
  write_some();
  CHECK(segments() == before);
  const std::string written = content_of(*log);
  log.reset();
  log = bad.open_log();
  CHECK(content_of(*log) == written);
  bad.disk.has_free_inodes = true;
  write_some();
  CHECK(segments() > before);
  log.reset();
  CHECK(bad.open_log()->load()->last_index == last);
}

TEST_CASE("a log writes what it has allocated space for, and votes, while the disk is full") {
  BadDisk bad(1);
  auto log = bad.open_log();
  for (Index index = 1; index <= 20; ++index) {
    const Entry next = entry(index, 1, std::string(150 * index, 'x'));
    bad.disk.is_full = false;
    REQUIRE(log->allocate(next.bytes(), 0));
    bad.disk.is_full = true;
    REQUIRE(log->write({.append = {next}}));
    const Result<void> refused = log->allocate(2'000, 0);
    REQUIRE_FALSE(refused);
    CHECK(refused.error().code == ErrorCode::disk_full);
    if (index % 2 == 0) {
      log.reset();
      log = bad.open_log();
    }
    REQUIRE(log->write({.hard_state = HardState{.term = index, .voted_for = "n2"}}));
  }
  const std::string written = content_of(*log);
  log.reset();
  bad.disk.cut_power();
  CHECK(content_of(*bad.open_log()) == written);
}

TEST_CASE("a log that has lost its last durable frame says so, and takes no more") {
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    CAPTURE(seed);
    BadDisk bad(seed);
    auto log = bad.open_log();
    REQUIRE(log->write({.append = {entry(1, 1, "first")}}));
    REQUIRE(log->write({.hard_state = HardState{.term = 2, .voted_for = "n2"}}));
    log.reset();
    const std::string& bytes = bad.disk.content("log/0000000000000000.segment");
    const std::size_t seal = bytes.rfind("QLog");
    const std::size_t frame = bytes.rfind("QLog", seal - 1);
    bad.disk.spoil("log/0000000000000000.segment",
                   static_cast<std::uint64_t>(bad.random.between(
                       static_cast<std::int64_t>(frame), static_cast<std::int64_t>(seal) - 1)));
    for (int opened = 0; opened < 2; ++opened) {
      log = bad.open_log();
      CHECK(log->has_lost_end());
      CHECK_FALSE(log->write({.append = {entry(2, 2, "second")}}));
      log.reset();
    }
  }
}

TEST_CASE("a snapshot that the disk refused to keep is received anew") {
  BadDisk bad(1);
  const std::string content(5'000, 'a');
  const auto files = open_snapshot_files("n1", bad.disk);
  REQUIRE(files->begin({.name = "s", .total_bytes = content.size(), .digest = digest_of(content)}));
  REQUIRE(files->append(content));
  bad.disk.all_syncs_fail = true;
  CHECK_FALSE(files->complete());
  CHECK_FALSE(files->incoming());
  CHECK_FALSE(files->completed());
}

}  // namespace
}  // namespace quorate
