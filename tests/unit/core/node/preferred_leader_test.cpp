// Tests when leadership goes to another node.
#include "tests/unit/core/node/lone_node.hpp"

namespace quorate {
namespace {

// A leader "a" and the messages of "b", the preferred leader, which has the whole log.
struct Pair : LoneNode {
  Pair() {
    membership.put({.id = "a", .instance = membership.find("a")->instance});
    membership.put({.id = "b", .instance = 2, .preferred = true});
    REQUIRE(log->install({}, membership));
  }

  // Returns true if "a" asks "b" to take over within some seconds.
  bool hands_over(bool reaches_majority, NodeState state = NodeState::running) {
    node = start();
    return talk(100, reaches_majority, state);
  }
  bool talk(int rounds, bool reaches_majority, NodeState state) {
    bool is_asked = false;
    for (int i = 0; i < rounds; ++i) {
      executor.time_us += 50'000;
      executor.run_later();
      for (const Message& message : std::exchange(transport.messages, {})) {
        const auto* raft = std::get_if<RaftBody>(&message.body);
        if (message.to != "b" || raft == nullptr) continue;
        is_asked = is_asked || std::holds_alternative<TimeoutNow>(*raft);
        if (const auto* vote = std::get_if<VoteRequest>(raft)) {
          const Term term = vote->pre ? vote->term - 1 : vote->term;
          answer(VoteReply{
              .pre = vote->pre, .term = term, .request_term = vote->term, .granted = true});
        }
        if (const auto* append = std::get_if<AppendRequest>(raft)) {
          last = append->previous.index + append->entries.size();
          answer(AppendReply{.term = append->term,
                             .request_term = append->term,
                             .success = true,
                             .match = last,
                             .round = append->round});
        }
      }
      node->receive({.from = "b",
                     .to = "a",
                     .body = AppliedReport{.applied = {.index = last, .term = 1},
                                           .state = state,
                                           .reaches_majority = reaches_majority},
                     .instance = 2});
    }
    REQUIRE(node->leads());
    return is_asked;
  }
  void answer(RaftBody body) const {
    node->receive({.from = "b", .to = "a", .body = std::move(body), .instance = 2});
  }

  std::unique_ptr<DbNode> node;
  Index last = 0;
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
  pair.talk(4, true, NodeState::repairing);
  REQUIRE(answer);
  REQUIRE_FALSE(*answer);
  CHECK(answer->error().message.starts_with("Node b cannot lead now."));
}

}  // namespace
}  // namespace quorate
