#include <doctest/doctest.h>

#include <fstream>
#include <future>
#include <set>

#include "base/util/waiting.hpp"
#include "clients/volume/tree/change_outbox.hpp"
#include "clients/volume/tree/local_patterns.hpp"
#include "tests/idle_clock.hpp"
#include "tests/unit/clients/volume/tree_host.hpp"

namespace quorate::volume {
namespace {

struct TwoTreeHosts {
  TwoTreeHosts() {
    first.own({.local_patterns = {"tmp"}, .user = 7, .group = 7, .max_files = 300});
  }

  void take_over() {
    REQUIRE(first.shipper->wait_for_all());
    first.stand_by();
    second.own({.user = 8, .group = 8});
  }

  static bool comes_true(const auto& condition) {
    return poll_until(SteadyTime::clock::now() + std::chrono::minutes(1),
                      std::chrono::milliseconds(2), condition);
  }

  MemoryVolume volume;
  TreeHost first{volume};
  TreeHost second{volume};
};

TEST_CASE_FIXTURE(TwoTreeHosts, "a volume keeps owners, times, targets and attributes") {
  const InodeId shared = first.make("shared", S_IFDIR);
  REQUIRE(first.tree->change_status(shared, {.mode = 02770, .group = 50}));
  const InodeId inner =
      first.tree->create(shared, "\xff", {.mode = S_IFDIR | 0700, .user = 7, .group = 7})->st_ino;
  const InodeId link =
      first.tree->create(shared, "link", {.mode = S_IFLNK | 0777, .target = "../x"})->st_ino;
  const InodeId wal = first.make("db-wal", S_IFREG);
  REQUIRE(first.tree->write(wal, 0, "frames", 5));
  REQUIRE(first.tree->change_status(inner, {.modified_ns = -1}));
  REQUIRE(first.tree->set_attribute(inner, "user.a", "b", 0));
  CHECK(
      first.tree->set_attribute(inner, "user.c", std::string(kMaxAttributeBytes, 'x'), 0).error() ==
      ENOSPC);
  take_over();
  const struct stat status = second.tree->find(shared, "\xff").value();
  CHECK(status.st_mode == (S_IFDIR | 02700));
  CHECK(status.st_uid == 8);
  CHECK(status.st_gid == 50);
  CHECK(status.st_mtim.tv_sec == -1);
  CHECK(status.st_mtim.tv_nsec == 999'999'999);
  CHECK(second.tree->attribute(inner, "user.a").value() == "b");
  CHECK(second.tree->read_link(link).value() == "../x");
  CHECK(second.tree->wal_files() == std::vector{wal});
  CHECK(second.tree->wal_commit_end(wal) == 5);
}

TEST_CASE_FIXTURE(TwoTreeHosts, "a volume's holes cost nothing") {
  const InodeId inode = first.make("sparse", S_IFREG);
  REQUIRE(first.tree->write(inode, kMaxFileBytes - 1, "x"));
  CHECK(first.tree->write(inode, kMaxFileBytes, "x").error() == EFBIG);
  take_over();
  CHECK(second.tree->seek(inode, 0, SEEK_DATA).value() == kMaxFileBytes - kBlockBytes);
  CHECK(second.tree->read(inode, kMaxFileBytes - 1, 9).value() == "x");
  REQUIRE(first.follower->catch_up());
  CHECK(first.follower->progress().fetched_bytes == 0);
}

TEST_CASE_FIXTURE(TwoTreeHosts, "an unlinked file of a volume lasts until it is forgotten") {
  const InodeId inode = first.put("file", "one");
  REQUIRE(first.tree->unlink(kRootInode, "file"));
  REQUIRE(first.tree->write(inode, 3, "two"));
  REQUIRE(first.shipper->wait_for_all());
  CHECK(volume.state().bytes == 0);
  CHECK(first.tree->read(inode, 0, 9).value() == "onetwo");
  first.tree->forget(inode, 1);
  CHECK(std::filesystem::is_empty(first.cache.files()));
}

TEST_CASE_FIXTURE(TwoTreeHosts, "a full volume lists each name once while they are renamed") {
  for (int number = 0; number < 300; ++number) first.put(std::to_string(number), "x");
  CHECK(first.tree->create(kRootInode, "more", {.mode = S_IFREG}).error() == ENOSPC);
  std::set<std::string> seen;
  std::uint64_t offset = 2;
  while (seen.size() <= 300) {
    std::string name;
    REQUIRE(first.tree->list(kRootInode, offset, [&](const ListedName& listed) {
      name = listed.name;
      offset = listed.next_offset;
      return false;
    }));
    if (name.empty()) break;
    REQUIRE(seen.insert(name).second);
    REQUIRE(first.tree->rename(kRootInode, name, kRootInode, name + ".old"));
  }
  CHECK(seen.size() == 300);
}

TEST_CASE_FIXTURE(TwoTreeHosts, "a large write gets little of a batch while others wait") {
  const std::string part(128UL * 1024, 'x');
  const InodeId large = first.put("large", "");
  const InodeId small = first.put("small", "");
  // From here on, exactly those writes fail that would wait for room.
  first.shipper->release();
  first.tree->outbox().set_crowded(true);
  REQUIRE(first.tree->write(large, 0, part));
  REQUIRE(first.tree->write(large, part.size(), part));
  CHECK(!first.tree->write(large, 2 * part.size(), part));
  CHECK(first.tree->write(small, 0, part));
  first.tree->outbox().set_crowded(false);
  CHECK(first.tree->write(large, 2 * part.size(), part));
}

TEST_CASE_FIXTURE(TwoTreeHosts, "what leaves a volume's local path appears whole or not at all") {
  const std::string large(kMaxCommitBytes + kMaxWriteBytes, 'x');
  first.make("tmp", S_IFDIR);
  first.put("tmp/large", large);
  REQUIRE(first.shipper->wait_for_all());
  SUBCASE("whole") {
    REQUIRE(first.tree->rename(kRootInode, "tmp", kRootInode, "kept"));
    take_over();
    CHECK((second.get("kept/large") == large));
  }
  SUBCASE("not at all") {
    volume.commits_until_takeover = 1;
    CHECK(!(first.tree->rename(kRootInode, "tmp", kRootInode, "kept") &&
            first.shipper->wait_for_all()));
    CHECK(volume.state().bytes == large.size());
    second.own();
    CHECK(second.inode_of("kept") == 0);
    CHECK(second.inode_of("tmp/large") == 0);
    CHECK(comes_true([&] { return volume.state().bytes == 0; }));
  }
}

TEST_CASE_FIXTURE(TwoTreeHosts, "a volume's concurrent writers wait for room and lose nothing") {
  const std::string bytes(2 * kMaxWriteBytes, 'x');
  const InodeId local = first.make("tmp", S_IFDIR);
  std::map<std::string, std::future<bool>> writers;
  for (const std::string name : {"a", "b", "c"}) {
    writers[name] = std::async(std::launch::async, [&, name] {
      first.make("tmp/" + name, S_IFDIR);
      first.put("tmp/" + name + "/staged", name + bytes);
      first.put(name + ".direct", name + bytes);
      return first.tree->rename(local, name, kRootInode, name) && first.shipper->wait_for_all();
    });
  }
  for (auto& [name, writer] : writers) REQUIRE(writer.get());
  first.stand_by();
  second.own();
  for (const auto& [name, writer] : writers) {
    CHECK((second.get(name + "/staged") == name + bytes));
    CHECK((second.get(name + ".direct") == name + bytes));
  }
}

TEST_CASE_FIXTURE(TwoTreeHosts, "after a volume is lost, a waiter returns only when released") {
  first.releases_on_failure = false;
  second.own();
  auto waiter = std::async(std::launch::async, [&] { return first.shipper->confirm_ownership(); });
  CHECK(comes_true([&] { return first.has_failed.load(); }));
  CHECK(first.failure.is_volume_lost);
  const testing::IdleClock clock;
  testing::IdleClock::let_pass(std::chrono::milliseconds(20));
  CHECK(waiter.wait_for(std::chrono::seconds(0)) == std::future_status::timeout);
  first.shipper->release();
  CHECK(!waiter.get());
}

TEST_CASE_FIXTURE(TwoTreeHosts, "a damaged block of a volume is never shipped") {
  // Without a shipper, the change is still unsent when the damage comes.
  first.shipper.reset();
  const InodeId inode = first.put("file", "right");
  std::ofstream(first.cache.files() / std::to_string(inode)) << "wrong";
  std::atomic<bool> is_corrupt = false;
  const auto shipper = create_shipper(
      *first.tree, volume,
      {.mount = volume.state().owner.mount, .on_failure = [&](const ShippingFailure& failure) {
         is_corrupt = failure.error.code == ErrorCode::corrupt;
       }});
  CHECK(comes_true([&] { return is_corrupt.load(); }));
  CHECK(volume.state().bytes == 0);
}

TEST_CASE_FIXTURE(TwoTreeHosts, "a read ends at a volume's damaged block that was just written") {
  const InodeId local = first.make("tmp", S_IFREG);
  REQUIRE(first.tree->write(local, kBlockBytes, "right"));
  std::filesystem::resize_file(first.cache.files() / std::to_string(local), 0);
  CHECK(first.tree->read(local, 0, 2 * kBlockBytes).error() == EIO);
  CHECK(first.failure.error.code == ErrorCode::corrupt);
}

TEST_CASE("a volume's rows that form no tree are refused") {
  const InodeRow file{.id = 2, .mode = S_IFREG};
  const InodeRow upper{.id = 3, .mode = S_IFDIR};
  const InodeRow lower{.id = 4, .mode = S_IFDIR};
  const std::vector<std::pair<std::string, std::vector<Change>>> cases = {
      {"inside itself", {NameRow{1, "upper", 0}, NameRow{4, "upper", 3}}},
      {"two names", {NameRow{1, "again", 4}}},
      {"two names", {NameRow{4, "root", 1}}},
      {"does not exist", {NameRow{1, "dangling", 9}}},
      {"does not exist", {InodeRow{.id = 2}}},
      {"but no name", {NameRow{1, "upper", 0}}},
      {"but is none", {NameRow{2, "below", 2}}},
      {"but is none", {InodeRow{.id = 1}}},
      {"too large", {InodeRow{.id = 2, .mode = S_IFREG, .size = UINT64_MAX}}},
      {"beyond its size", {BlockRow{{2, 5}, "x"}}},
      {"unknown type", {InodeRow{.id = 2, .mode = S_IFBLK}}},
      {"too high", {InodeRow{.id = UINT64_MAX, .mode = S_IFREG}}},
  };
  for (const auto& [fault, rows] : cases) {
    MemoryVolume volume;
    volume.force({file, upper, lower, NameRow{1, "file", 2}, NameRow{1, "upper", 3},
                  NameRow{3, "lower", 4}});
    TreeHost host(volume);
    REQUIRE(host.follower->catch_up());
    volume.force(rows);
    for (int start = 0; start < 2; ++start, host.stand_by()) {
      const Result<VolumeState> state = host.follower->catch_up();
      REQUIRE(!state);
      CHECK_MESSAGE(state.error().message.contains(fault), state.error().message);
    }
  }
}

TEST_CASE("a volume's local patterns match names anywhere, and paths from the top") {
  const LocalPatterns patterns({"*.log", "cache/", "/top", "./media/*/thumbs"});
  CHECK(patterns.covers({"a", "b.log"}));
  CHECK(patterns.covers({"a", "cache", "b"}));
  CHECK(patterns.covers({"top", "a"}));
  CHECK(patterns.covers({"media", "a", "thumbs", "b"}));
  CHECK(!patterns.covers({"a", "top"}));
  CHECK(!patterns.covers({"media", "a"}));
  CHECK(!patterns.covers({"media", "a", "b", "thumbs"}));
}

}  // namespace
}  // namespace quorate::volume
