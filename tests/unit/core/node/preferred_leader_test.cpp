// Tests when leadership goes to another node.
#include "tests/unit/core/node/scripted_follower.hpp"

namespace quorate {
namespace {

// "b" is the preferred leader.
struct Pair : ScriptedFollower {
  Pair() : ScriptedFollower({.id = {}, .preferred = true}) {}

  // Returns true if "a" asks "b" to take over within some seconds.
  bool hands_over(bool reaches_majority, NodeState state = NodeState::running) {
    return talk(100, {.state = state, .reaches_majority = reaches_majority});
  }
};

TEST_CASE("leadership is not returned to a node that reaches no majority") {
  CHECK(Pair().hands_over(true));
  CHECK_FALSE(Pair().hands_over(false));
}

TEST_CASE("no write waits for a transfer to a node that is being repaired") {
  Pair pair;
  REQUIRE_FALSE(pair.hands_over(true, NodeState::repairing));
  std::optional<Result<CallResponse>> answer;
  pair.node->serve({.timeout_us = 1'000'000, .body = TransferCall{.to = "b"}},
                   [&answer](Result<CallResponse> given) { answer = std::move(given); });
  pair.talk(4, {.state = NodeState::repairing, .reaches_majority = true});
  REQUIRE(answer);
  REQUIRE_FALSE(*answer);
  CHECK(answer->error().message.starts_with("Node b cannot lead now."));
}

}  // namespace
}  // namespace quorate
