// A leader "a", and the messages of a follower "b" that has the whole log.
#pragma once

#include "tests/unit/core/node/lone_node.hpp"

namespace quorate {

struct ScriptedFollower : LoneNode {
  // The id and the instance of `follower` are set here.
  explicit ScriptedFollower(Member follower) {
    follower.id = "b";
    follower.instance = 2;
    membership.put({.id = "a", .instance = membership.find("a")->instance});
    membership.put(std::move(follower));
    REQUIRE(log->install({}, membership));
    node = start();
  }

  // A round takes 50 ms. Returns true if "a" asks "b" to take over.
  bool talk(int rounds, AppliedReport report) {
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
      report.applied = {.index = last, .term = 1};
      node->receive({.from = "b", .to = "a", .body = report, .instance = 2});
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

}  // namespace quorate
