// Tests a node whose data is not trusted. It must re-sync from a snapshot that does not lead to the
// same failure.
#include <doctest/doctest.h>

#include "core/storage/file_log_store.hpp"
#include "tests/unit/core/node/node_fixture.hpp"

namespace quorate {
namespace {

// Node b, without content, beside others.
struct RepairedFollower : NodeFixture {
  explicit RepairedFollower(const std::vector<NodeId>& others) {
    for (const NodeId& id : others) membership.put({.id = id});
    membership.put({.id = "b", .instance = log->load()->instance});
    REQUIRE(log->install({}, membership));
    REQUIRE(engine->write_meta(
        {.cluster_id = "test", .node_id = "b", .role = "backup", .membership = membership}));
  }

  std::unique_ptr<FileLogStore> log = *FileLogStore::open(directory.path / "log");
  std::unique_ptr<MemoryEngine> engine =
      std::make_unique<MemoryEngine>(std::make_shared<MemoryDisk>());
  Membership membership;
};

TEST_CASE("a node that is repaired asks for a snapshot with all that was decided when it failed") {
  RepairedFollower around({"a"});
  std::vector<Entry> entries;
  for (Index index = 1; index <= 5; ++index)
    entries.push_back(
        {.index = index, .term = 1, .payload = std::make_shared<const std::string>()});
  REQUIRE(
      around.log->write({.hard_state = HardState{.term = 1, .voted_for = "a"}, .append = entries}));

  DbNode::Options options = around.options("b", std::move(around.log), std::move(around.engine));
  options.repair = true;
  auto node = DbNode::open(std::move(options));
  REQUIRE(node.has_value());
  const AppendRequest heartbeat{.term = 1, .previous = {.index = 5, .term = 1}, .commit = 4};
  (*node)->receive({.from = "a", .to = "b", .body = RaftBody(heartbeat)});
  around.executor.run();
  (*node)->start();
  around.executor.run_later();
  const SnapshotRequest* request = nullptr;
  for (const Message& message : around.transport.messages) {
    if (const auto* asked = std::get_if<SnapshotRequest>(&message.body)) request = asked;
  }
  REQUIRE(request != nullptr);
  CHECK(request->at_least == 4);
}

// Only the leader keeps its log from the snapshot that it sends on. While clients write, every one
// that a former leader makes is too old before it is sent.
TEST_CASE("a node that has waited in vain for a former leader's snapshot asks the new one") {
  RepairedFollower around({"a", "c"});
  auto node = DbNode::open(around.options("b", std::move(around.log), std::move(around.engine)));
  REQUIRE(node.has_value());
  (*node)->start();
  const auto last_asked = [&] {
    around.executor.run();
    NodeId asked;
    for (const Message& message : around.transport.messages) {
      if (std::holds_alternative<SnapshotRequest>(message.body)) asked = message.to;
    }
    return asked;
  };
  const auto offer_from = [&](const NodeId& leader, Term term) {
    const SnapshotOffer offer{.term = term,
                              .base = {.index = 9, .term = 1},
                              .commit = 9,
                              .membership = around.membership};
    (*node)->receive({.from = leader, .to = "b", .body = RaftBody(offer)});
  };
  offer_from("a", 1);
  CHECK(last_asked() == "a");
  offer_from("c", 2);
  CHECK(last_asked() == "c");
}

// A node under repair continues in its own log, so it does not matter to it what the sender keeps.
TEST_CASE("a follower sends the snapshot that it has begun to send, although its log goes on") {
  RepairedFollower around({"a", "c"});
  DbNode::Options options = around.options("b", std::move(around.log), std::move(around.engine));
  options.limits.flush_entries = 1;
  auto node = DbNode::open(std::move(options));
  REQUIRE(node.has_value());
  (*node)->start();
  const auto receive = [&](const NodeId& from, MessageBody body) {
    around.transport.messages.clear();
    (*node)->receive({.from = from, .to = "b", .body = std::move(body)});
    around.executor.run();
  };
  const auto follow_to = [&](Index index) {
    const Index before = (*node)->applied_index();
    AppendRequest append{.term = 1, .previous = {.index = before, .term = before > 0 ? 1U : 0U}};
    append.commit = index;
    for (Index next = before + 1; next <= index; ++next)
      append.entries.push_back(
          {.index = next, .term = 1, .payload = std::make_shared<const std::string>()});
    receive("a", RaftBody(append));
    REQUIRE((*node)->applied_index() == index);
  };
  const auto sent_snapshot = [&] {
    receive("c", SnapshotRequest{.at_least = 1, .max_bytes = 10});
    return std::get<SnapshotChunk>(around.transport.messages.back().body).name;
  };
  follow_to(5);
  const std::string name = sent_snapshot();
  CHECK_FALSE(name.empty());

  follow_to(9);
  receive("a", CompactBelow{.index = 9});
  CHECK(sent_snapshot() == name);
}

}  // namespace
}  // namespace quorate
