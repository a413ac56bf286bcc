// Tests that a node keeps its vote when it installs a snapshot. The control breaks this rule.
#include <doctest/doctest.h>

#include "core/storage/file_log_store.hpp"
#include "tests/unit/core/node/node_fixture.hpp"

namespace quorate {
namespace {

ClusterMeta meta_of(const NodeId& id, const Membership& membership) {
  return {.cluster_id = "test", .node_id = id, .role = "backup", .membership = membership};
}

// b has voted for c in term 9 and has a snapshot of index 40 and term 6 to install. Returns true if
// b votes for a in term 9 after installing it.
bool votes_again(std::optional<Rule> broken) {
  NodeFixture around;
  auto log = *FileLogStore::open(around.directory.path / "log");
  Membership membership;
  for (const NodeId& id : {"a", "b", "c"}) membership.put({.id = id});
  const Instance instance = log->load()->instance;
  membership.put({.id = "b", .instance = instance});
  REQUIRE(log->install({}, membership));
  REQUIRE(log->write({.hard_state = HardState{.term = 9, .voted_for = "c"}}));

  MemoryEngine source(std::make_shared<MemoryDisk>());
  REQUIRE(source.write_meta(meta_of("a", membership)));
  REQUIRE(source.commit_at({.index = 40, .term = 6}, {}));
  REQUIRE(source.snapshot(around.directory.path / "b.snapshot"));
  auto engine = std::make_unique<MemoryEngine>(std::make_shared<MemoryDisk>());
  REQUIRE(engine->write_meta(meta_of("b", membership)));

  DbNode::Options options = around.options("b", std::move(log), std::move(engine));
  options.broken = broken;
  auto node = DbNode::open(std::move(options));
  REQUIRE(node.has_value());
  REQUIRE((*node)->applied_index() == 40);
  const VoteRequest request{.term = 9, .last_log = {.index = 40, .term = 6}};
  (*node)->receive({.from = "a", .to = "b", .body = RaftBody(request)});
  around.executor.run();
  REQUIRE(around.transport.messages.size() == 1);
  return std::get<VoteReply>(std::get<RaftBody>(around.transport.messages[0].body)).granted;
}

TEST_CASE("a node that installs a snapshot remembers its vote") {
  CHECK_FALSE(votes_again(std::nullopt));
  CHECK(votes_again(Rule::keep_promises_on_install));
}

}  // namespace
}  // namespace quorate
