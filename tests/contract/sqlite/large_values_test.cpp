// Tests the short cuts of large values: new pages that bypass the WAL, and bases that are not
// copied.
#include "base/files/file.hpp"
#include "base/util/running_digest.hpp"
#include "core/storage/snapshot_files.hpp"
#include "tests/contract/sqlite/foreign_files.hpp"

namespace quorate::testing {
namespace {

namespace fs = std::filesystem;

constexpr const char* kLargeInsert = "INSERT INTO t VALUES (randomblob(2000000))";

std::vector<std::string> large_changes(TestEngine& engine, const char* sql = kLargeInsert) {
  engine.detach_follower();
  engine->drop_draft();
  PreparedBatch prepared = expect_value(prepare_batch(*engine, batch({sql}), {}));
  return take_changes(prepared);
}

// A snapshot checks each page against its checksum.
void check_every_page(TestEngine& engine) {
  expect_value(engine->snapshot(engine.directory() / "checked"));
}

// As another program would. Returns false if it was held up.
bool checkpoint_beside(TestEngine& engine, const std::string& mode) {
  SQLite::Database other(engine.file().string(), SQLite::OPEN_READWRITE);
  return other.execAndGet("PRAGMA wal_checkpoint(" + mode + ")").getInt() == 0;
}

TEST_CASE("large values: new pages bypass the WAL") {
  TestEngine engine(either_sqlite());
  engine.apply({"CREATE TABLE t (a)"});
  for (int i = 0; i < 3; ++i) engine.apply({kLargeInsert});
  CHECK(fs::file_size(with_suffix(engine.file(), "-wal")) < 1'500'000);
  check_every_page(engine);
  engine.reopen();
  check_every_page(engine);
}

// If SQLite wrote whole sectors, its frames would hide the appended neighbours of the last page.
TEST_CASE("large values: the smallest and the largest pages bypass the WAL") {
  for (const std::string size : {"512", "65536"}) {
    TestEngine engine(kPlainSqlite);
    engine.detach_follower();
    const TemporaryDirectory directory;
    const fs::path base = make(directory, "PRAGMA page_size = " + size + "; CREATE TABLE t (a)");
    expect_ok(engine->accept(base));
    expect_ok(engine->make_snapshot_of(base, test_meta("n1"), {}));
    expect_ok(engine->restore(base));
    for (int i = 0; i < 2; ++i) engine.apply({kLargeInsert});
    CHECK(fs::file_size(with_suffix(engine.file(), "-wal")) < 1'500'000);
    check_every_page(engine);
  }
}

TEST_CASE("large values: what a crash leaves of uncommitted pages does no harm") {
  const std::string kind = either_sqlite();
  for (const bool has_empty_wal : {false, true}) {
    TestEngine engine(kind);
    engine.apply({"CREATE TABLE t (a)"});
    expect_value(engine->flush());
    if (has_empty_wal) REQUIRE(checkpoint_beside(engine, "TRUNCATE"));
    const std::vector<std::string> committed = large_changes(engine);
    for (const std::string& part : large_changes(engine)) expect_ok(engine->apply(part));
    const fs::path crashed = engine.directory() / "crashed.db";
    for (const char* suffix : {"", "-wal", "-state", "-state-wal"})
      fs::copy_file(with_suffix(engine.file(), suffix), with_suffix(crashed, suffix));
    // It ends within a page.
    fs::resize_file(crashed, 1'500'001);
    const auto opened = expect_value(open_test_engine(kind, crashed));
    apply_changes(*opened, committed, {2, 1});
    expect_value(opened->snapshot(engine.directory() / "checked"));
  }
}

TEST_CASE("large values: no checkpoint cuts held pages off, and a release removes them") {
  TestEngine engine(either_sqlite());
  engine.apply({"CREATE TABLE t (a)"});
  const std::uintmax_t former_bytes = fs::file_size(engine.file());
  const std::vector<std::string> parts = large_changes(engine);
  for (const std::string& part : parts) expect_ok(engine->apply(part));
  CHECK(fs::file_size(engine.file()) > 2'000'000);
  CHECK(engine.value("SELECT count(*) FROM t") == integer(0));
  engine->release();
  CHECK(fs::file_size(engine.file()) == former_bytes);
  for (const std::string& part : parts) expect_ok(engine->apply(part));
  CHECK_FALSE(checkpoint_beside(engine, "PASSIVE"));
  expect_ok(engine->commit_at({2, 1}, {}));
  CHECK(checkpoint_beside(engine, "PASSIVE"));
  check_every_page(engine);
}

TEST_CASE("large values: a database that has shrunk keeps former and new pages apart") {
  TestEngine engine(kPlainSqlite);
  engine.apply({"CREATE TABLE t (a)"});
  engine.apply({"INSERT INTO t VALUES (randomblob(800000))"});
  SQLite::Database reader(engine.file().string());
  reader.exec("PRAGMA cache_size = 1; BEGIN");
  const auto read = [&] { return digest_of(reader.execAndGet("SELECT a FROM t").getString()); };
  const Digest former = read();
  engine.apply({"DELETE FROM t"});
  engine.apply({"VACUUM"});
  SUBCASE("for a reader of the former ones") {
    engine.apply({kLargeInsert});
    CHECK(read() == former);
  }
  SUBCASE("in a WAL that still has the former ones") {
    // This reader keeps the WAL from being restarted.
    reader.exec("COMMIT; BEGIN; SELECT * FROM t");
    REQUIRE(checkpoint_beside(engine, "PASSIVE"));
    REQUIRE(fs::file_size(engine.file()) < 100'000);
    const std::uintmax_t wal_bytes = fs::file_size(with_suffix(engine.file(), "-wal"));
    engine.apply({kLargeInsert});
    CHECK(fs::file_size(with_suffix(engine.file(), "-wal")) > wal_bytes + 800'000);
  }
  check_every_page(engine);
}

TEST_CASE("large values: a file that was copied before they came is distrusted") {
  const std::string kind = either_sqlite();
  TestEngine engine(kind);
  engine.apply({"CREATE TABLE t (a)"});
  REQUIRE(checkpoint_beside(engine, "TRUNCATE"));
  engine.apply({"INSERT INTO t VALUES (1)"});
  const fs::path early = engine.directory() / "early.db";
  const fs::path late = engine.directory() / "late.db";
  fs::copy_file(engine.file(), early);
  engine.apply({kLargeInsert});
  expect_value(engine->flush());
  fs::copy_file(engine.file(), late);
  for (const fs::path& copy : {early, late}) {
    for (const char* suffix : {"-wal", "-state", "-state-wal"})
      fs::copy_file(with_suffix(engine.file(), suffix), with_suffix(copy, suffix));
    CHECK(expect_value(open_test_engine(kind, copy))->check_health().has_value() == (copy == late));
  }
}

TEST_CASE("large values: they are compressed if they shrink") {
  TestEngine engine(kPlainSqlite);
  engine.apply({"CREATE TABLE t (a)"});
  CHECK(large_changes(engine).front().starts_with('P'));
  const char* const digits = "INSERT INTO t VALUES (hex(randomblob(1000000)))";
  CHECK(large_changes(engine, digits).front().starts_with('Z'));
}

TEST_CASE("large values: a base is restored again after a crash, and copied only if padded") {
  TestEngine engine(either_sqlite());
  engine.detach_follower();
  const TemporaryDirectory directory;
  const fs::path base = make(directory, "CREATE TABLE t AS SELECT 7 AS a");
  expect_ok(engine->accept(base));
  const fs::path log = directory.path() / "log";
  for (const std::size_t padding : {0, 8'192}) {
    std::string bytes;
    REQUIRE(read_at(File(base, O_RDONLY), 0, fs::file_size(base), bytes));
    bytes.append(padding, '\0');
    const RestoreEnd end{.total_bytes = bytes.size(), .digest = digest_of(bytes), .is_base = true};
    expect_ok(open_snapshot_files(log)->write_replacement({.bytes = bytes}));
    for (const bool is_interrupted : {true, false}) {
      // No file can be renamed to a directory.
      if (is_interrupted) fs::create_directory(with_suffix(log, ".snapshot"));
      const auto files = open_snapshot_files(log);
      REQUIRE(expect_value(files->has_replacement(end)));
      expect_ok(files->prepare_replacement(*engine, end));
      CHECK(fs::exists(with_suffix(log, ".replacement-snapshot")) == (padding != 0));
      const Result<void> done = files->complete_replacement(*engine, test_meta("n1"), {});
      REQUIRE(done.has_value() != is_interrupted);
      if (done) expect_ok(engine->restore(files->completed().value()));
      fs::remove(with_suffix(log, ".snapshot"));
    }
    CHECK(engine.value("SELECT a FROM t") == integer(7));
  }
}

TEST_CASE("large values: the widest XXH3 gives the checksums that are stored") {
  std::string bytes;
  RunningDigest running;
  for (std::size_t more = 0; more < 20'000; more += 1 + more / 4) {
    for (std::size_t i = 0; i < more; ++i) bytes += static_cast<char>(i * i + more);
    running.add(&bytes[bytes.size() - more], more);
    CHECK(xxh3::hash64(bytes) == XXH3_64bits(bytes.data(), bytes.size()));
    CHECK(xxh3::hash64(bytes, ~more) == XXH3_64bits_withSeed(bytes.data(), bytes.size(), ~more));
    CHECK(digest_of(bytes).low == XXH3_128bits(bytes.data(), bytes.size()).low64);
    CHECK(running.digest() == digest_of(bytes));
  }
}

}  // namespace
}  // namespace quorate::testing
