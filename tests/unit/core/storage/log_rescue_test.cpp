// Tests what can be read from a damaged log.
#include "core/storage/log_rescue.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <iterator>

#include "tests/unit/temporary_directory.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

Entry entry_at(Index index, Term term = 1) {
  return {.index = index,
          .term = term,
          .kind = EntryKind::batch,
          .payload = std::make_shared<const std::string>("payload of " + std::to_string(index))};
}

// Writes entries 1 to 10, one at a time.
void write_log(const fs::path& directory) {
  auto log = FileLogStore::open(directory).value();
  REQUIRE(log->set_identity({.cluster_id = "c", .node = "n1"}));
  for (Index index = 1; index <= 10; ++index)
    REQUIRE(log->write({.hard_state = {}, .truncate_from = {}, .append = {entry_at(index)}}));
}

void damage_entry(const fs::path& directory, Index index) {
  const fs::path path = directory / "0000000000000000.segment";
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  const std::string bytes(std::istreambuf_iterator<char>(file), {});
  const std::size_t place = bytes.find("payload of " + std::to_string(index));
  REQUIRE(place != std::string::npos);
  file.seekp(static_cast<std::streamoff>(place));
  file.put('X');
}

std::vector<std::string> decided_payloads(const fs::path& directory, Index after, Index last,
                                          LogOffset& from) {
  std::vector<std::string> payloads;
  REQUIRE(read_decided(directory, after, last, from, [&](const Entry& entry) {
    payloads.push_back(*entry.payload);
    return Result<void>();
  }));
  return payloads;
}

TEST_CASE("a sound log tells what a database lacks") {
  const TemporaryDirectory directory;
  write_log(directory.path);
  const auto log = rescue_log(directory.path, 7);
  REQUIRE(log);
  CHECK(log->damage.empty());
  CHECK(log->owner.identity.cluster_id == "c");
  CHECK(log->last.index == 10);
  REQUIRE(log->entries.size() == 3);
  CHECK(*log->entries.front().payload == "payload of 8");
  CHECK(log->lost_after(7) == 0);
}

TEST_CASE("a segment that the running node has just removed is passed over") {
  const TemporaryDirectory directory;
  write_log(directory.path);
  fs::create_symlink("removed", directory.path / "ffffffffffff0000.segment");
  LogOffset from = 0;
  CHECK(decided_payloads(directory.path, 7, 10, from).size() == 3);
}

TEST_CASE("entries that a later leader has replaced are not taken for decided") {
  const TemporaryDirectory directory;
  write_log(directory.path);
  {
    auto log = FileLogStore::open(directory.path);
    REQUIRE(log);
    const Entry other{.index = 9,
                      .term = 9,
                      .kind = EntryKind::batch,
                      .payload = std::make_shared<const std::string>("another")};
    REQUIRE((*log)->write({.truncate_from = 9, .append = {other}}));
  }
  LogOffset from = 0;
  CHECK(decided_payloads(directory.path, 7, 9, from) ==
        std::vector<std::string>{"payload of 8", "another"});
}

TEST_CASE("damage among entries that are applied loses nothing") {
  const TemporaryDirectory directory;
  write_log(directory.path);
  damage_entry(directory.path, 5);
  REQUIRE_FALSE(FileLogStore::open(directory.path));
  const auto log = rescue_log(directory.path, 7);
  REQUIRE(log);
  CHECK(log->damage.find("is damaged at byte") != std::string::npos);
  CHECK(log->entries.size() == 3);
  CHECK(log->lost_after(7) == 0);
}

TEST_CASE("entries behind a damaged one are counted as lost") {
  const TemporaryDirectory directory;
  write_log(directory.path);
  damage_entry(directory.path, 5);
  const auto log = rescue_log(directory.path, 2);
  REQUIRE(log);
  REQUIRE(log->entries.size() == 2);
  CHECK(log->entries.back().index == 4);
  CHECK(log->lost_after(2) == 6);
}

TEST_CASE("a last entry that is damaged is told, for its seal shows that it was durable") {
  const TemporaryDirectory directory;
  write_log(directory.path);
  damage_entry(directory.path, 10);
  const auto log = rescue_log(directory.path, 7);
  REQUIRE(log);
  CHECK(log->damage.find("is damaged at byte") != std::string::npos);
  CHECK(log->entries.size() == 2);
}

TEST_CASE("entries that were replaced are not among the rescued") {
  const TemporaryDirectory directory;
  write_log(directory.path);
  {
    auto log = FileLogStore::open(directory.path).value();
    REQUIRE(log->write({.hard_state = {}, .truncate_from = 9, .append = {entry_at(9, 2)}}));
  }
  const auto log = rescue_log(directory.path, 7);
  REQUIRE(log);
  REQUIRE(log->entries.size() == 2);
  CHECK(log->entries.back().term == 2);
  CHECK(log->last == Position{.index = 9, .term = 2});
}

}  // namespace
}  // namespace quorate
