// Tests how a running log finds damage and gets rid of it.
#include <doctest/doctest.h>

#include <fstream>
#include <iterator>

#include "core/storage/log_rescue.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace quorate {
namespace {

constexpr Index kCheckedEntries = 30;

std::string marker_of(Index index) {
  return "entry " + std::to_string(index) + " ";
}

// Entry 20 is larger than what one check reads.
std::unique_ptr<FileLogStore> log_of_segments(const std::filesystem::path& directory) {
  auto log = FileLogStore::open(directory, {.segment_bytes = 4'000}).value();
  REQUIRE(log->write({.hard_state = HardState{.term = 1, .voted_for = "n2"}}));
  for (Index index = 1; index <= kCheckedEntries; ++index) {
    const std::string payload = marker_of(index) + std::string(index == 20 ? 1'500'000 : 500, 'x');
    REQUIRE(log->write({.append = {{.index = index,
                                    .term = 1,
                                    .kind = EntryKind::batch,
                                    .payload = std::make_shared<const std::string>(payload)}}}));
  }
  return log;
}

void spoil_entry(const std::filesystem::path& directory, Index index) {
  for (const auto& segment : std::filesystem::directory_iterator(directory)) {
    std::fstream file(segment.path(), std::ios::in | std::ios::out | std::ios::binary);
    const std::size_t at =
        std::string(std::istreambuf_iterator<char>(file), {}).find(marker_of(index));
    if (at != std::string::npos) file.seekp(static_cast<std::streamoff>(at)).put('E');
  }
}

Index last_damaged(FileLogStore& log) {
  Index through = 0;
  for (std::optional<std::uint64_t> next = 0; next;) {
    const LogCheck part = log.check(*next).value();
    through = std::max(through, part.damaged_through);
    next = part.next;
  }
  return through;
}

TEST_CASE("a log that is compacted beyond its damage opens with its instance and vote") {
  for (const Index damaged : {Index{1}, Index{10}, Index{20}, kCheckedEntries}) {
    CAPTURE(damaged);
    const TemporaryDirectory directory;
    auto log = log_of_segments(directory.path);
    const Instance instance = log->load()->instance;
    CHECK(last_damaged(*log) == 0);
    spoil_entry(directory.path, damaged);
    const Index through = last_damaged(*log);
    REQUIRE(through >= damaged);
    CHECK(through < damaged + 10);
    REQUIRE(log->compact({.index = through, .term = 1}, {}));
    log.reset();
    const StoredLog stored = FileLogStore::open(directory.path).value()->load().value();
    CHECK(stored.instance == instance);
    CHECK(stored.hard_state.voted_for == "n2");
    CHECK(stored.base.index == through);
    CHECK(stored.last_index == kCheckedEntries);
  }
}

TEST_CASE("a backup is not told to wait for entries that are damaged") {
  const TemporaryDirectory directory;
  const auto log = log_of_segments(directory.path);
  spoil_entry(directory.path, 10);
  LogOffset from = 0;
  const auto take = [](const Entry&) { return Result<void>(); };
  CHECK(read_decided(directory.path, 5, 15, from, take).error().code == ErrorCode::not_found);
  CHECK(read_decided(directory.path, 10, 15, from, take));
}

}  // namespace
}  // namespace quorate
