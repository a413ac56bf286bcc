// Tests how the consensus core handles messages from non-members, and messages that no Raft node
// would send.
#include <doctest/doctest.h>

#include "core/consensus/message_bounds.hpp"
#include "tests/unit/core/consensus/participant.hpp"

namespace quorate {
namespace {

constexpr TimeUs kStrangerTimeout = 600'000;

TEST_CASE("a stranger takes nobody into another term") {
  // Returns b's term after this message, which arrives while b hears from its leader a, or long
  // after that.
  const auto term_after = [](const RaftBody& body, bool is_led, const NodeId& from,
                             Instance instance, std::optional<Rule> broken = {}) {
    Participant b({.id = "b", .broken = broken}, log_with({"a", "b", "c"}));
    b.step(Tick{.now = 1, .random = 1});
    b.step(Received{{.from = "a", .to = "b", .body = AppendRequest{.term = 1}}});
    b.step(Tick{.now = is_led ? 2 : 5 * kStrangerTimeout + 2, .random = 1});
    b.step(Received{{.from = from, .to = "b", .body = body, .instance = instance}});
    return b.raft.term();
  };
  const VoteRequest plain{.transfer = true, .term = 9};
  const VoteRequest ahead{.transfer = true, .term = 9, .last_log = {.index = 5, .term = 8}};
  const RaftBody bodies[] = {plain,
                             ahead,
                             AppendRequest{.term = 9},
                             SnapshotOffer{.term = 9},
                             VoteReply{.term = 9},
                             AppendReply{.term = 9}};
  for (const RaftBody& body : bodies) {
    CAPTURE(body.index());
    CHECK(term_after(body, true, "stranger", 0) == 1);
    CHECK(term_after(body, true, "c", 0) == 9);
    CHECK(term_after(body, true, "stranger", 0, Rule::members_raise_terms) == 9);
  }
  // A member that has lost its files is another instance, and therefore a stranger too.
  CHECK(term_after(ahead, true, "c", 7) == 1);
  // While b has no leader, a sender that is ahead of b may have become a member through entries
  // that b lacks.
  CHECK(term_after(ahead, false, "stranger", 0) == 9);
  CHECK(term_after(AppendRequest{.term = 9}, false, "stranger", 0) == 9);
  CHECK(term_after(plain, false, "stranger", 0) == 1);
}

TEST_CASE("a message that no node sends is dropped, whoever seems to send it") {
  Participant b({.id = "b"}, log_with({"a", "b", "c"}));
  b.step(Tick{.now = 1, .random = 1});
  const Term huge = kMaxTermOrIndex + 1;
  const Entry first{.index = 1, .term = 1, .payload = nothing()};
  const Entry third{.index = 3, .term = 1, .payload = nothing()};
  const Entry older{.index = 2, .term = 0, .payload = nothing()};
  const Entry unreadable{.index = 1,
                         .term = 1,
                         .kind = EntryKind::membership,
                         .payload = std::make_shared<const std::string>("nonsense")};
  const RaftBody bodies[] = {VoteRequest{.transfer = true, .term = ~Term{0}},
                             VoteRequest{.term = kMaxTermRise + 1},
                             VoteRequest{.term = 2, .last_log = {.index = 1, .term = 2}},
                             VoteRequest{.term = 2, .last_log = {.index = huge, .term = 1}},
                             VoteReply{.term = huge},
                             AppendReply{.term = huge},
                             AppendRequest{.term = huge},
                             AppendRequest{.term = 1, .commit = huge},
                             AppendRequest{.term = 1, .previous = {.index = 1, .term = 2}},
                             AppendRequest{.term = 1, .entries = {first, third}},
                             AppendRequest{.term = 1, .entries = {first, older}},
                             AppendRequest{.term = 1, .entries = {unreadable}},
                             SnapshotOffer{.term = 1, .base = {.index = huge, .term = 1}}};
  for (const RaftBody& body : bodies) {
    CAPTURE(body.index());
    CHECK(b.step(Received{{.from = "a", .to = "b", .body = body}}).empty());
    CHECK(b.raft.term() == 0);
    CHECK(b.raft.log().last_index() == 0);
  }
}

}  // namespace
}  // namespace quorate
