// Tests that a copy notices damage by itself, and leaves files alone that it cannot use.
#include <fstream>
#include <iterator>

#include "base/files/file.hpp"
#include "tests/contract/sqlite/foreign_files.hpp"

namespace quorate::testing {
namespace {

namespace fs = std::filesystem;

std::string bytes_of(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

// Returns the database of a node that has stopped.
fs::path closed_copy(const TemporaryDirectory& directory) {
  fs::path file = directory.path() / "data.db";
  const auto engine = expect_value(open_engine("sqlite", {.uri = file.string()}));
  expect_ok(engine->write_meta(test_meta("n1")));
  expect_ok(
      engine->execute("CREATE TABLE t (a, b); CREATE INDEX i ON t (a); INSERT INTO t VALUES "
                      "(1, randomblob(9000)), (2, randomblob(9000)); DELETE FROM t WHERE a = 2"));
  return file;
}

TEST_CASE("sqlite: a flipped bit in any page gets into no snapshot and no backup") {
  for (std::size_t page = 0; page < 8; ++page) {
    CAPTURE(page);
    const TemporaryDirectory directory;
    const fs::path file = closed_copy(directory);
    std::string bytes = bytes_of(file);
    bytes.at(page * 4096 + 2000) ^= 4;
    std::ofstream(file, std::ios::binary) << bytes;
    const auto engine = expect_value(open_engine("sqlite", {.uri = file.string()}));
    const fs::path target = directory.path() / "copy";
    CHECK(engine->snapshot(target).error().code == ErrorCode::corrupt);
    CHECK(engine->backup(target).error().code == ErrorCode::corrupt);
    CHECK_FALSE(fs::exists(target));
    // The draft never reads the page of _cluster_meta, and VACUUM reads no free pages.
    const Result<BatchOutcome> outcome = engine->prepare(batch({"UPDATE t SET a = 3, b = 4"}), {});
    if (page == 0 || page == 2 || page == 3) CHECK(outcome.error().code == ErrorCode::corrupt);
  }
}

TEST_CASE("sqlite: a database of a later release is refused, and left as it was") {
  const TemporaryDirectory directory;
  const fs::path file = closed_copy(directory);
  SQLite::Database(file.string(), SQLite::OPEN_READWRITE)
      .exec("UPDATE _cluster_meta SET format = 6");
  SQLite::Database(file.string() + "-state", SQLite::OPEN_READWRITE)
      .exec("PRAGMA user_version = 6; PRAGMA application_id = 6");
  const std::string before = bytes_of(file);
  const Error error = open_engine("sqlite", {.uri = file.string()}).error();
  CHECK(error.code == ErrorCode::identity_mismatch);
  CHECK(error.message.contains("later release"));
  CHECK(bytes_of(file) == before);
}

TEST_CASE("sqlite: a foreign database that cannot be used is left as it was") {
  const TemporaryDirectory directory;
  const fs::path file = make(directory, "PRAGMA encoding = 'UTF-16'; CREATE TABLE t (a)");
  const std::string before = bytes_of(file);
  const Result<void> checked =
      expect_value(open_engine("sqlite", {.uri = file.string()}))->check_foreign();
  CHECK(checked.error().message.contains("UTF-16"));
  CHECK(bytes_of(file) == before);
}

}  // namespace
}  // namespace quorate::testing
