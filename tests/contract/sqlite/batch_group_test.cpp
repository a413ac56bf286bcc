// Tests that one commit of several batches leaves what a commit of each does, whatever a crash
// keeps of it.
#include <sqlite3.h>
#include <unistd.h>

#include <cerrno>
#include <random>

#include "base/files/file.hpp"
#include "core/storage/group_committer.hpp"
#include "engines/sqlite/pages/layout/page_changes.hpp"
#include "engines/sqlite/pages/layout/recent_pages.hpp"
#include "tests/contract/sqlite/foreign_files.hpp"

namespace quorate::testing {
namespace {

void apply_singly(ReplicatedEngine& engine, const CommittedBatch& each) {
  apply_changes(engine, {each.changes}, each.position, each.change);
}

// A leader that commits groups, and a follower that commits each batch.
struct GroupingPair {
  GroupingPair() {
    for (ReplicatedEngine* engine : {leader.get(), follower.get()})
      expect_ok(engine->write_meta(test_meta("n1")));
    run("CREATE TABLE t (id INTEGER PRIMARY KEY, a)");
  }

  std::filesystem::path file(const std::string& name) const { return directory.path() / name; }
  std::unique_ptr<ReplicatedEngine> open(const std::string& name) const {
    return expect_value(open_test_engine(kPlainSqlite, file(name)));
  }
  GroupCommitter& groups() const { return dynamic_cast<GroupCommitter&>(*leader); }

  // Keys expire after a few entries.
  void run(const std::string& sql, const PrepareLimits& limits = {}) {
    Batch one = batch({sql});
    one.front().statements.front().allow_no_rows = true;
    expect_value(expect_value(leader->prepare(one, limits)).transactions.at(0));
    std::string changes = expect_value(leader->changes(1'000'000)).bytes;
    if (changes.empty()) return;
    REQUIRE(groups().size_in_group(changes));
    const std::uint64_t index = 3 * (log.size() + 1);
    log.push_back({.position = {index, 1 + (index / 20)},
                   .changes = std::move(changes),
                   .change = {.clock_us = static_cast<std::int64_t>(100 * index),
                              .outcomes = {{std::to_string(index % 7), 1'000, sql}}}});
    apply_singly(*follower, log.back());
  }

  void commit() {
    if (committed != log.size())
      expect_ok(groups().commit_group(std::span(log).subspan(committed)));
    committed = log.size();
  }

  // Reading the content checks each page against its checksum, and covers the outcomes.
  void check_like_follower(ReplicatedEngine& engine) const {
    CHECK(expect_value(engine.read_meta()) == expect_value(follower->read_meta()));
    CHECK(expect_value(expect_value(engine.open_content_reader())->content_digest()) ==
          expect_value(expect_value(follower->open_content_reader())->content_digest()));
  }

  // Opens the leader's files with their write-ahead logs cut to these sizes, and replays the log.
  void check_crash(std::uintmax_t wal_bytes, std::uintmax_t state_wal_bytes) const {
    for (const std::string suffix : {"", "-wal", "-state", "-state-wal"}) {
      std::filesystem::copy_file(file("leader" + suffix), file("cut" + suffix),
                                 std::filesystem::copy_options::overwrite_existing);
    }
    std::filesystem::resize_file(file("cut-wal"), wal_bytes);
    std::filesystem::resize_file(file("cut-state-wal"), state_wal_bytes);
    const auto opened = open("cut");
    for (const CommittedBatch& each : log) {
      if (each.position.index > opened->get_version().index) apply_singly(*opened, each);
    }
    check_like_follower(*opened);
  }

  TemporaryDirectory directory;
  std::unique_ptr<ReplicatedEngine> leader = open("leader");
  std::unique_ptr<ReplicatedEngine> follower = open("follower");
  std::vector<CommittedBatch> log;
  std::size_t committed = 0;
};

TEST_CASE("groups: random batches give the same pages, digest and outcomes as single commits") {
  const std::vector<std::string> statements{"INSERT INTO t (a) VALUES (printf('%.9000c', 'x'))",
                                            "INSERT INTO t (a) VALUES (7)",
                                            "UPDATE t SET a = 12 - a WHERE a < 12",
                                            "DELETE FROM t WHERE id % 3 != 0",
                                            "CREATE INDEX IF NOT EXISTS i ON t (a)",
                                            "DROP INDEX IF EXISTS i",
                                            "VACUUM"};
  for (const unsigned seed : {1U, 2U}) {
    std::mt19937 random(seed);
    GroupingPair pair;
    for (int step = 0; step < 150; ++step) {
      pair.run(statements[random() % statements.size()]);
      if (random() % 8 != 0) continue;
      pair.commit();
      pair.check_like_follower(*pair.leader);
    }
  }
}

TEST_CASE("groups: the log completes whatever a crash leaves of the two write-ahead logs") {
  GroupingPair pair;
  pair.run("INSERT INTO t VALUES (1, 5)");
  pair.commit();
  expect_value(pair.leader->flush());
  std::vector wal_sizes{std::filesystem::file_size(pair.file("leader-wal"))};
  std::vector state_sizes{std::filesystem::file_size(pair.file("leader-state-wal"))};
  // The first group ends with the pages that it began with.
  for (const char* sql : {"UPDATE t SET a = 12 - a", "INSERT INTO t (a) VALUES (zeroblob(5000))"}) {
    for (int times = 0; times < 4; ++times) pair.run(sql);
    pair.commit();
    for (const std::uintmax_t torn : {100U, 0U}) {
      wal_sizes.push_back(std::filesystem::file_size(pair.file("leader-wal")) - torn);
      state_sizes.push_back(std::filesystem::file_size(pair.file("leader-state-wal")) - torn);
    }
  }
  for (const std::uintmax_t wal_bytes : wal_sizes) {
    for (const std::uintmax_t state_bytes : state_sizes) pair.check_crash(wal_bytes, state_bytes);
  }
}

TEST_CASE("groups: many new pages bypass the WAL, also if a crash then loses their commit") {
  GroupingPair pair;
  pair.commit();
  expect_value(pair.leader->flush());
  const auto bytes_of = [&](const char* name) { return file_size(pair.file(name)); };
  const std::uintmax_t wal_before = bytes_of("leader-wal");
  const std::uintmax_t state_before = bytes_of("leader-state-wal");
  const char* const insert = "INSERT INTO t (a) VALUES (zeroblob(300000))";
  for (const char* sql : {insert, insert, "DELETE FROM t WHERE id = 1", "VACUUM", insert, insert})
    pair.run(sql);
  pair.commit();
  CHECK(bytes_of("leader-wal") < wal_before + 100'000);
  pair.check_like_follower(*pair.leader);
  for (const std::uintmax_t wal_bytes : {wal_before, bytes_of("leader-wal")}) {
    for (const std::uintmax_t state_bytes : {state_before, bytes_of("leader-state-wal")})
      pair.check_crash(wal_bytes, state_bytes);
  }
}

TEST_CASE("groups: one is committed under a statement that allocates all the time") {
  GroupingPair pair;
  pair.run("INSERT INTO t VALUES (1, 5)");
  const auto stop = [&pair](std::size_t, std::chrono::microseconds ran) {
    if (ran.count() != 0 && pair.groups().can_commit_during_transaction()) pair.commit();
    return std::optional<Error>();
  };
  pair.run(
      "INSERT INTO t (a) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT "
      "30000) "
      "SELECT sum(length(hex(zeroblob(2000 + i % 2)))) + a FROM n, t",
      {.memory_bytes = 10'000'000, .stop = stop});
  CHECK(pair.committed == 2);
  pair.commit();
  pair.check_like_follower(*pair.leader);
}

TEST_CASE("groups: one is repeated after the disk was full, for the file or only for the state") {
  static int writes_left = 0;
  const auto write_until_full =
      +[](int file, const void* bytes, std::size_t size, off_t at) -> ssize_t {
    errno = ENOSPC;
    return --writes_left < 0 ? -1 : ::pwrite(file, bytes, size, at);
  };
  sqlite3_vfs* const system = sqlite3_vfs_find("unix");
  GroupingPair pair;
  pair.run("INSERT INTO t VALUES (1, 5)");
  pair.commit();
  for (const int writes : {0, 1}) {
    for (int times = 0; times < 3; ++times) pair.run("UPDATE t SET a = a + 1");
    writes_left = writes;
    for (const char* name : {"pwrite", "pwrite64"})
      system->xSetSystemCall(system, name, reinterpret_cast<sqlite3_syscall_ptr>(write_until_full));
    const Result<void> done = pair.groups().commit_group(std::span(pair.log).last(3));
    for (const char* name : {"pwrite", "pwrite64"}) system->xSetSystemCall(system, name, nullptr);
    CHECK((!done && done.error().code == ErrorCode::disk_full));
    CHECK(pair.leader->missing_entries().empty() == (writes == 0));
    pair.commit();
    pair.check_like_follower(*pair.leader);
  }
}

TEST_CASE("groups: one that lacks a batch changes nothing") {
  GroupingPair pair;
  for (int times = 0; times < 2; ++times) pair.run("INSERT INTO t (a) VALUES (1)");
  const Position before = pair.leader->get_version();
  for (const std::size_t first : {0U, 1U}) {
    const Result<void> done = pair.groups().commit_group(std::vector{pair.log[first], pair.log[2]});
    CHECK((!done && done.error().code == ErrorCode::corrupt));
  }
  CHECK(pair.leader->get_version() == before);
  pair.commit();
  pair.check_like_follower(*pair.leader);
}

TEST_CASE("groups: a mount can follow from a digest within one") {
  pages::RecentPages recent;
  recent.add(10, 11, {2});
  recent.add(11, 13, {3, 4}, std::vector<std::uint64_t>{12, 13});
  CHECK(recent.between(12, 13) == std::vector<PageNumber>{3, 4});
  CHECK(recent.between(10, 13) == std::vector<PageNumber>{2, 3, 4});
  CHECK_FALSE(recent.between(9, 13));
}

TEST_CASE("the mark of a repaired copy survives a restart and a snapshot, and is no outcome") {
  for (const std::string kind : {"sqlite", kPlainSqlite}) {
    TestEngine repaired(kind);
    TestEngine fetched(kind);
    repaired.detach_follower();
    fetched.detach_follower();
    repaired.apply({"CREATE TABLE t (a)"});
    SQLite::Database(repaired.file().string(), SQLite::OPEN_READWRITE)
        .exec("INSERT INTO t VALUES (1)");
    expect_ok(repaired->trust_content());
    repaired.reopen();
    CHECK_FALSE(repaired.content().tables.contains("_cluster_keys"));
    expect_value(repaired->snapshot(fetched.directory() / "snapshot"));
    expect_ok(fetched->restore(fetched.directory() / "snapshot"));
    for (ReplicatedEngine* engine : {&*repaired, &*fetched}) {
      for (const bool is_first : {true, false}) {
        expect_value(engine->prepare(batch({"INSERT INTO t VALUES (2)"}), {}));
        const std::string changes = expect_value(engine->changes(1'000'000)).bytes;
        CHECK(expect_value(pages::summary_in(changes)).follows_repair == is_first);
      }
    }
  }
}

}  // namespace
}  // namespace quorate::testing
