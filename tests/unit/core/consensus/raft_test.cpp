// Tests the consensus core by hand where the simulator cannot check a rule: message counts and
// exact replies.
#include <doctest/doctest.h>

#include <algorithm>

#include "tests/unit/core/consensus/participant.hpp"

namespace quorate {
namespace {

// Delivers messages between a and b until there are none left, and drops all others. Returns the
// number of messages delivered.
std::size_t converse(Participant& a, Participant& b, std::vector<RaftMessage> messages,
                     std::size_t limit) {
  std::size_t count = 0;
  while (!messages.empty() && count < limit) {
    std::vector<RaftMessage> next;
    for (RaftMessage& message : messages) {
      Participant* to = message.to == "a" ? &a : message.to == "b" ? &b : nullptr;
      if (to == nullptr) continue;
      ++count;
      std::ranges::move(to->step(Received{std::move(message)}), std::back_inserter(next));
    }
    messages = std::move(next);
  }
  return count;
}

// Returns how many messages it takes until b, whose log ends with 10,000 stale entries, has a's
// log.
std::size_t cost_of_stale_tail(std::optional<Rule> broken) {
  MemoryLog log_a;
  MemoryLog log_b;
  for (Index index = 1; index <= 10'010; ++index) {
    // Written by several short-lived leaders.
    const Term stale_term = index <= 10 ? 1 : 2 + index / 1000;
    REQUIRE(log_b.write({.append = {{.index = index, .term = stale_term, .payload = nothing()}}}));
    const Term term = index <= 10 ? 1 : 50;
    REQUIRE(log_a.write({.append = {{.index = index, .term = term, .payload = nothing()}}}));
  }
  REQUIRE(log_a.write({.hard_state = HardState{.term = 50, .voted_for = {}}}));
  REQUIRE(log_b.write({.hard_state = HardState{.term = 12, .voted_for = {}}}));
  const std::vector<NodeId> voters{"a", "b", "c"};
  Participant a({.id = "a", .broken = broken}, log_with(voters, std::move(log_a)));
  Participant b({.id = "b", .broken = broken}, log_with(voters, std::move(log_b)));
  b.step(Tick{.now = 1, .random = 1});
  const std::size_t count = converse(a, b, a.step(Tick{.now = 1, .random = 1}), 50'000);
  REQUIRE(a.raft.role() == Role::leader);
  REQUIRE(b.raft.log().last() == a.raft.log().last());
  return count;
}

TEST_CASE("a stale tail of 10,000 entries costs a handful of messages") {
  CHECK(cost_of_stale_tail(std::nullopt) < 60);
}

TEST_CASE("control: without conflict hints it costs thousands") {
  CHECK(cost_of_stale_tail(Rule::conflict_hint) > 5'000);
}

// Returns whether a leader confirms a read that no follower hears of.
bool confirms_read_alone(std::optional<Rule> broken) {
  const std::vector<NodeId> voters{"a", "b", "c"};
  Participant a({.id = "a", .broken = broken}, log_with(voters));
  Participant b({.id = "b", .broken = broken}, log_with(voters));
  b.step(Tick{.now = 1, .random = 1});
  converse(a, b, a.step(Tick{.now = 1, .random = 1}), 100);
  REQUIRE(a.committed == a.raft.term_start());
  a.step(ReadRequest{});
  return a.confirmed_reads != 0;
}

TEST_CASE("a leader that is cut off confirms no read") {
  CHECK_FALSE(confirms_read_alone(std::nullopt));
}

TEST_CASE("control: without asking a majority it does") {
  CHECK(confirms_read_alone(Rule::confirm_leadership_for_reads));
}

// Returns whether a candidate is elected by a vote that was given in the term before.
bool counts_stale_vote(std::optional<Rule> broken) {
  const std::vector<NodeId> voters{"a", "b", "c"};
  Participant a({.id = "a", .broken = broken}, log_with(voters));
  Participant b({.id = "b", .broken = broken}, log_with(voters));
  b.step(Tick{.now = 1, .random = 1});
  const auto reply_to = [&b](const std::vector<RaftMessage>& requests) {
    const auto request = std::ranges::find(requests, "b", &RaftMessage::to);
    REQUIRE(request != requests.end());
    return b.step(Received{*request}).at(0);
  };
  const RaftMessage pre_vote = reply_to(a.step(Tick{.now = 1, .random = 1}));
  RaftMessage vote = reply_to(a.step(Received{pre_vote}));
  auto& reply = std::get<VoteReply>(vote.body);
  REQUIRE(reply.granted);
  reply.request_term = --reply.term;
  a.step(Received{vote});
  return a.raft.role() == Role::leader;
}

TEST_CASE("a vote of an earlier term elects nobody") {
  CHECK_FALSE(counts_stale_vote(std::nullopt));
}

TEST_CASE("control: without dropping stale replies it does") {
  CHECK(counts_stale_vote(Rule::drop_stale_replies));
}

// Three voters, of which a leads.
struct Trio {
  Trio() {
    for (Participant* const follower : {&b, &c}) follower->step(Tick{.now = 1, .random = 1});
    tell_leader(Tick{.now = 1, .random = 1});
    tell_leader(Tick{.now = start});
  }

  // Messages arrive in order, so b always answers first.
  void tell_leader(Event event) {
    std::vector<RaftMessage> messages = a.step(std::move(event));
    for (std::size_t i = 0; i < messages.size(); ++i) {
      Participant& to = messages[i].to == "a" ? a : messages[i].to == "b" ? b : c;
      if (&to == &b && b_hangs) continue;
      if (&to == &c) ++messages_to_c;
      std::ranges::move(to.step(Received{messages[i]}), std::back_inserter(messages));
    }
  }
  void propose(bool is_awaited = false) {
    tell_leader(Proposal{.term = a.raft.term(), .payload = nothing(), .is_awaited = is_awaited});
  }
  Index lag() const { return a.raft.log().last_index() - c.raft.log().last_index(); }

  const RaftConfig times = {};
  const TimeUs start = 2 * times.spare_interval_us;
  Participant a{{.id = "a"}, log_with({"a", "b", "c"})};
  Participant b{{.id = "b"}, log_with({"a", "b", "c"})};
  Participant c{{.id = "c"}, log_with({"a", "b", "c"})};
  bool b_hangs = false;
  std::size_t messages_to_c = 0;
};

TEST_CASE_FIXTURE(Trio,
                  "the follower that the majority does not need gets entries together, but soon") {
  propose();
  REQUIRE(lag() == 0);
  propose();
  propose();
  REQUIRE(lag() == 2);
  REQUIRE(a.committed == a.raft.log().last_index());

  SUBCASE("when no more come") {
    tell_leader(Tick{.now = start + times.commit_notice_us});
  }
  SUBCASE("when somebody waits for all nodes") {
    propose(true);
  }
  SUBCASE("when more keep coming") {
    for (TimeUs passed = 0; passed <= times.spare_interval_us;
         passed += times.commit_notice_us / 2) {
      CHECK(lag() != 0);
      tell_leader(Tick{.now = start + passed});
      if (lag() != 0) propose();
    }
  }
  SUBCASE("when the other one hangs, and at once from then on") {
    b_hangs = true;
    propose();
    REQUIRE(a.raft.next_deadline() == start + times.commit_notice_us);
    tell_leader(Tick{.now = a.raft.next_deadline()});
    propose();
  }
  CHECK(lag() == 0);
  CHECK(a.committed == a.raft.log().last_index());
}

TEST_CASE_FIXTURE(Trio, "followers hear of an unhurried commit later, unless somebody needs it") {
  const Proposal unhurried{.term = a.raft.term(), .payload = nothing(), .is_unhurried = true};
  tell_leader(unhurried);
  tell_leader(unhurried);
  REQUIRE(a.committed == a.raft.log().last_index());
  tell_leader(Tick{.now = start + times.commit_notice_us});
  REQUIRE(b.committed + 1 == a.committed);
  REQUIRE(lag() == 1);

  SUBCASE("when no more come") {
    REQUIRE(a.raft.next_deadline() == start + times.spare_interval_us);
    tell_leader(Tick{.now = a.raft.next_deadline()});
  }
  SUBCASE("at once if it is awaited") {
    Proposal awaited = unhurried;
    awaited.is_awaited = true;
    tell_leader(awaited);
  }
  SUBCASE("at once for a linearizable read") {
    tell_leader(ReadRequest{});
  }
  SUBCASE("as soon as usual with another entry among them") {
    propose();
    tell_leader(unhurried);
    tell_leader(Tick{.now = start + 2 * times.commit_notice_us});
  }
  CHECK(b.committed == a.committed);
  CHECK(c.committed == a.committed);
}

TEST_CASE_FIXTURE(Trio, "a follower that hangs delays only one unhurried commit") {
  const Proposal unhurried{.term = a.raft.term(), .payload = nothing(), .is_unhurried = true};
  tell_leader(unhurried);
  b_hangs = true;
  tell_leader(unhurried);
  REQUIRE(a.committed + 1 == a.raft.log().last_index());
  REQUIRE(a.raft.next_deadline() == start + times.spare_interval_us);
  tell_leader(Tick{.now = a.raft.next_deadline()});
  CHECK(a.committed == a.raft.log().last_index());
  tell_leader(unhurried);
  CHECK(a.committed == a.raft.log().last_index());
}

TEST_CASE_FIXTURE(Trio, "reads are confirmed by the quicker follower alone") {
  tell_leader(ReadRequest{});
  messages_to_c = 0;
  tell_leader(ReadRequest{});
  REQUIRE(a.confirmed_reads == 2);
  REQUIRE(messages_to_c == 0);

  SUBCASE("while the other one still gets heartbeats") {
    tell_leader(Tick{.now = a.raft.next_deadline()});
    CHECK(messages_to_c == 1);
  }
  SUBCASE("unless the other one lacks what a read of its own would wait for") {
    propose();
    propose();
    REQUIRE(lag() != 0);
    tell_leader(ReadRequest{});
    CHECK(c.committed == a.committed);
  }
  SUBCASE("until it hangs, which delays one read") {
    b_hangs = true;
    tell_leader(ReadRequest{});
    CHECK(a.confirmed_reads == 2);
    REQUIRE(a.raft.next_deadline() == start + times.commit_notice_us);
    tell_leader(Tick{.now = a.raft.next_deadline()});
    CHECK(a.confirmed_reads == 3);
    tell_leader(ReadRequest{});
    CHECK(a.confirmed_reads == 4);
  }
}

TEST_CASE("a single voter elects itself and commits alone") {
  Participant alone({.id = "a"}, log_with({"a"}));
  alone.step(Tick{.now = 1, .random = 1});
  REQUIRE(alone.raft.role() == Role::leader);
  CHECK(alone.committed == 1);
  alone.step(
      Proposal{.id = 1, .term = alone.raft.term(), .kind = EntryKind::batch, .payload = nothing()});
  CHECK(alone.committed == 2);
}

TEST_CASE("a proposal for another term is refused and appends nothing") {
  Participant alone({.id = "a"}, log_with({"a"}));
  alone.step(Tick{.now = 1, .random = 1});
  const Index last = alone.raft.log().last_index();
  const Event stale = Proposal{
      .id = 7, .term = alone.raft.term() - 1, .kind = EntryKind::batch, .payload = nothing()};
  const Effects effects = alone.raft.step({&stale, 1});
  REQUIRE(effects.proposals.size() == 1);
  CHECK(effects.proposals[0].refusal == Refusal::not_leader);
  CHECK(alone.raft.log().last_index() == last);
}

TEST_CASE("an acknowledgement names what was compared, not what is there") {
  MemoryLog log;
  for (Index index = 1; index <= 5; ++index) {
    REQUIRE(log.write({.append = {{.index = index, .term = 1, .payload = nothing()}}}));
  }
  Participant follower({.id = "b"}, log_with({"a", "b", "c"}, std::move(log)));
  follower.step(Tick{.now = 1, .random = 1});
  const auto sent = follower.step(Received{
      {.from = "a",
       .to = "b",
       .body = AppendRequest{.term = 2, .previous = {.index = 2, .term = 1}, .commit = 5}}});
  REQUIRE(sent.size() == 1);
  const auto& reply = std::get<AppendReply>(sent[0].body);
  CHECK(reply.success);
  CHECK(reply.match == 2);
  CHECK(follower.committed == 2);
}

TEST_CASE("a pre-vote changes nothing, and its refusal carries the true term") {
  MemoryLog log;
  REQUIRE(log.write({.hard_state = HardState{.term = 9, .voted_for = "c"}}));
  Participant voter({.id = "b"}, log_with({"a", "b", "c"}, std::move(log)));
  voter.step(Tick{.now = 1, .random = 1});
  const auto sent =
      voter.step(Received{{.from = "a", .to = "b", .body = VoteRequest{.pre = true, .term = 4}}});
  REQUIRE(sent.size() == 1);
  const auto& reply = std::get<VoteReply>(sent[0].body);
  CHECK_FALSE(reply.granted);
  CHECK(reply.term == 9);
  CHECK(reply.request_term == 4);
  CHECK(voter.raft.term() == 9);
}

TEST_CASE("a vote is durable before it is told") {
  Participant voter({.id = "b"}, log_with({"a", "b", "c"}));
  voter.step(Tick{.now = 1, .random = 1});
  const Event request = Received{{.from = "a", .to = "b", .body = VoteRequest{.term = 3}}};
  const Effects effects = voter.raft.step({&request, 1});
  CHECK(effects.send_now.empty());
  REQUIRE(effects.send.size() == 1);
  REQUIRE(effects.log.hard_state.has_value());
  CHECK(*effects.log.hard_state == HardState{.term = 3, .voted_for = "a"});
}

// A leader a and a follower b with the same log. c is unreachable.
struct Pair {
  Participant a{{.id = "a"}, log_with({"a", "b", "c"})};
  Participant b{{.id = "b"}, log_with({"a", "b", "c"})};
  std::int64_t now = 1;

  Pair() {
    b.step(Tick{.now = now, .random = 1});
    converse(a, b, a.step(Tick{.now = now, .random = 1}), 100);
    REQUIRE(b.committed == a.committed);
  }
  std::size_t write(bool is_awaited) {
    return converse(
        a, b,
        a.step(Proposal{.term = a.raft.term(), .payload = nothing(), .is_awaited = is_awaited}),
        100);
  }
  std::size_t wait(std::int64_t time_us) {
    now += time_us;
    return converse(a, b, a.step(Tick{.now = now, .random = 1}), 100);
  }
};

TEST_CASE("a leader that was busy for long hears who has answered meanwhile before it steps down") {
  for (const bool has_answer : {true, false}) {
    Pair pair;
    std::vector<Event> events{Tick{.now = pair.now + 10'000'000, .random = 1}};
    const AppendReply reply{
        .term = pair.a.raft.term(), .request_term = pair.a.raft.term(), .success = true};
    if (has_answer) events.push_back(Received{{.from = "b", .to = "a", .body = reply}});
    pair.a.raft.step(events);
    CHECK((pair.a.raft.role() == Role::leader) == has_answer);
  }
}

TEST_CASE(
    "followers learn what is committed with the next entries: a request and a reply for each "
    "write") {
  Pair pair;
  for (int i = 0; i < 10; ++i) CHECK(pair.write(false) == 2);
  CHECK(pair.b.committed == pair.a.committed - 1);
}

TEST_CASE("when no more entries come, followers learn what is committed a moment later, once") {
  Pair pair;
  CHECK(pair.write(false) == 2);
  CHECK(pair.b.committed == pair.a.committed - 1);
  CHECK(pair.a.raft.next_deadline() == pair.now + 1'000);
  CHECK(pair.wait(1'000) == 2);
  CHECK(pair.b.committed == pair.a.committed);
  CHECK(pair.a.raft.next_deadline() > pair.now + 10'000);
  CHECK(pair.wait(1'000) == 0);
}

TEST_CASE("followers are told at once of what somebody waits for") {
  Pair pair;
  CHECK(pair.write(true) == 4);
  CHECK(pair.b.committed == pair.a.committed);
}

}  // namespace
}  // namespace quorate
