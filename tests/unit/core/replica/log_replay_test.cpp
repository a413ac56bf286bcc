// A node whose engine has parts at different positions replays the log before it starts.
#include "tests/unit/core/node/lone_node.hpp"

namespace quorate {
namespace {

// Has written three rows. A power failure has then taken the last two from the copy, and the last
// one from the checksums.
struct TornNode : LoneNode {
  TornNode() {
    auto node = DbNode::open(options("a", std::move(log), std::make_unique<MemoryEngine>(content)));
    REQUIRE(node);
    (*node)->start();
    executor.run();
    REQUIRE(write(**node, "CREATE TABLE t (id INTEGER PRIMARY KEY)"));
    for (const std::string id : {"1", "2", "3"})
      REQUIRE(write(**node, "INSERT INTO t (id) VALUES (" + id + ")"));
    node->reset();
    whole = content->current();
    content->crash(2, 0, 1);
    REQUIRE_FALSE(MemoryEngine(content).missing_entries().empty());
    log = *FileLogStore::open(directory.path / "log");
  }

  MemoryDisk::Version whole;
};

TEST_CASE("a node replays the entries that a part of its engine lacks") {
  TornNode torn;
  const auto node = torn.open();
  REQUIRE(node);
  CHECK((*node)->view().state == NodeState::running);
  CHECK((*node)->applied_index() == torn.whole->meta->applied.index);
  CHECK(torn.content->current()->meta == torn.whole->meta);
  CHECK(digest_content(*torn.content->current()) == digest_content(*torn.whole));
}

TEST_CASE("a node whose log lacks the missing entries is repaired") {
  TornNode torn;
  REQUIRE(torn.log->compact(torn.whole->meta->applied, torn.membership));
  const auto node = torn.open();
  REQUIRE(node);
  CHECK((*node)->view().state == NodeState::repairing);
}

TEST_CASE("a node whose copy cannot take the missing entries is repaired") {
  TornNode torn;
  MemoryContent damaged = *torn.content->current();
  damaged.tables.erase("t");
  torn.content->replace(std::make_shared<const MemoryContent>(std::move(damaged)));
  const auto node = torn.open();
  REQUIRE(node);
  CHECK((*node)->view().state == NodeState::repairing);
}

TEST_CASE("a full disk during the replay does not make a node distrust itself") {
  TornNode torn;
  torn.content->fault = [](std::string_view) {
    return Error{.code = ErrorCode::disk_full, .message = "full"};
  };
  const auto node = torn.open();
  REQUIRE_FALSE(node);
  CHECK(node.error().code == ErrorCode::disk_full);
}

}  // namespace
}  // namespace quorate
