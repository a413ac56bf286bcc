// Tests what ConsensusDriver does, and in which order.
#include <doctest/doctest.h>

#include "core/node/consensus_driver.hpp"
#include "tests/unit/core/consensus/participant.hpp"
#include "tests/unit/core/node/manual_executor.hpp"

namespace quorate {
namespace {

// Log, transport and listener of one follower. Records the calls in `deeds`.
class RecordingEnvironment final : public LogStore, public Transport, public ConsensusListener {
 public:
  explicit RecordingEnvironment(MemoryLog log) : log_(std::move(log)) {}
  std::vector<std::string> deeds;
  std::size_t room_bytes = SIZE_MAX;
  AppendReply last_reply;

  Result<StoredLog> load() override { return log_.load(); }
  Result<void> write(const LogWrite& change) override {
    for (const Entry& entry : change.append)
      deeds.push_back("write " + std::to_string(entry.index));
    return log_.write(change);
  }
  Result<std::vector<Entry>> read(Index first, Index last, std::size_t max_bytes) override {
    return log_.read(first, last, max_bytes);
  }
  Result<void> allocate(std::size_t bytes, std::size_t) override {
    if (bytes > room_bytes) return fail(ErrorCode::disk_full, "no room");
    return {};
  }
  Result<void> compact(Position, const Membership&) override { return {}; }
  Result<void> install(Position, const Membership&) override { return {}; }
  std::uint64_t bytes() override { return 0; }

  void send(Message message) override {
    deeds.emplace_back("answer");
    last_reply = std::get<AppendReply>(std::get<RaftBody>(message.body));
  }
  bool is_reachable(const NodeId&) const override { return true; }

  void on_committed(Committed committed) override {
    for (const Entry& entry : committed.entries)
      deeds.push_back("deliver " + std::to_string(entry.index));
  }
  void on_leadership(Leadership) override {}
  void on_log_failure(Error) override {}
  void on_snapshot_wanted(NodeId, SnapshotOffer) override {}

 private:
  MemoryLog log_;
};

struct StartedFollower {
  StartedFollower() { driver.start(); }

  RecordingEnvironment around{log_with({"a", "b", "c"})};
  ManualExecutor executor;
  ConsensusDriver driver{{.raft = {.id = "b"},
                          .executor = executor,
                          .transport = around,
                          .log = around,
                          .listener = around},
                         around.load().value()};
};

Entry entry_at(Index index) {
  return {.index = index, .term = 1, .payload = nothing()};
}

}  // namespace

TEST_CASE_FIXTURE(StartedFollower, "the view has the end of the log before the first run") {
  REQUIRE(
      around.write({.hard_state = {}, .truncate_from = {}, .append = {entry_at(1), entry_at(2)}}));
  const ConsensusDriver restarted{{.raft = {.id = "b"},
                                   .executor = executor,
                                   .transport = around,
                                   .log = around,
                                   .listener = around},
                                  around.load().value()};
  CHECK(restarted.view().last_index == 2);
}

TEST_CASE_FIXTURE(
    StartedFollower,
    "what is decided is delivered before the next entries are waited for on the disk") {
  driver.receive("a", 0, AppendRequest{.term = 1, .entries = {entry_at(1)}});
  executor.run();
  CHECK(around.deeds == std::vector<std::string>{"write 1", "answer"});
  around.deeds.clear();
  // The leader reports both entries as committed, but the second is not on this disk yet.
  driver.receive(
      "a", 0,
      AppendRequest{
          .term = 1, .previous = {.index = 1, .term = 1}, .entries = {entry_at(2)}, .commit = 2});
  executor.run();
  CHECK(around.deeds == std::vector<std::string>{"deliver 1", "write 2", "answer", "deliver 2"});
}

TEST_CASE_FIXTURE(StartedFollower,
                  "a follower commits the entries before one that it has no room for") {
  around.room_bytes = 1'000;
  const auto reply_to = [&](AppendRequest request) {
    driver.receive("a", 0, std::move(request));
    executor.run();
    return around.last_reply;
  };
  Entry large = entry_at(3);
  large.payload = std::make_shared<const std::string>(2'000, 'x');
  CHECK(reply_to({.term = 1, .entries = {entry_at(1), entry_at(2), large, entry_at(4)}}).match ==
        2);
  const AppendRequest heartbeat{.term = 1, .previous = {.index = 4, .term = 1}, .commit = 2};
  CHECK(reply_to(heartbeat).success);
  CHECK(driver.view().commit == 2);
  CHECK(driver.view().refuses_entries);

  SUBCASE("and asks for the rest once there is room") {
    around.room_bytes = SIZE_MAX;
    CHECK_FALSE(reply_to(heartbeat).success);
  }
  SUBCASE("and tells a new leader where its log ends") {
    CHECK_FALSE(reply_to({.term = 2, .previous = {.index = 4, .term = 1}}).success);
  }
  CHECK(around.last_reply.hint.index == 2);
  CHECK_FALSE(driver.view().refuses_entries);
}

}  // namespace quorate
