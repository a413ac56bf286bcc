// A follower whose files have gone back in time.
#include <doctest/doctest.h>

#include <optional>

#include "tests/unit/core/consensus/participant.hpp"

namespace quorate {
namespace {

// a leads, and has committed four entries with b. c is away.
struct ForgetfulFollower {
  ForgetfulFollower() {
    b->step(Tick{.now = 1, .random = 1});
    deliver(a.step(Tick{.now = 1, .random = 1}));
    old_files = b->log;
    for (int i = 0; i < 3; ++i)
      deliver(a.step(Proposal{.term = a.raft.term(), .payload = nothing()}));
    REQUIRE(match() == 4);
  }

  void deliver(std::vector<RaftMessage> messages) {
    for (std::size_t i = 0; i < messages.size(); ++i) {
      if (messages[i].to == "c") continue;
      Participant& to = messages[i].to == "a" ? a : *b;
      std::ranges::move(to.step(Received{messages[i]}), std::back_inserter(messages));
    }
  }
  // Returns b's reply, without delivering it.
  RaftMessage heartbeat() {
    const auto sent = a.step(Tick{.now = now += RaftConfig{}.heartbeat_us});
    return b->step(Received{*std::ranges::find(sent, "b", &RaftMessage::to)}).at(0);
  }
  void put_back() {
    b.emplace(RaftConfig{.id = "b"}, old_files);
    b->step(Tick{.now = now, .random = 1});
  }
  Index match() const { return a.raft.peers().at("b").match; }

  TimeUs now = 1;
  Participant a{{.id = "a"}, log_with({"a", "b", "c"})};
  std::optional<Participant> b{std::in_place, RaftConfig{.id = "b"}, log_with({"a", "b", "c"})};
  MemoryLog old_files;
};

TEST_CASE_FIXTURE(ForgetfulFollower, "the leader stops counting what a follower has forgotten") {
  const RaftMessage late_acknowledgement = heartbeat();
  put_back();
  const RaftMessage rejection = heartbeat();
  const std::vector<RaftMessage> probes = a.step(Received{rejection});
  CHECK(match() == 0);
  a.step(Received{late_acknowledgement});
  CHECK(match() == 0);
  CHECK(a.raft.commit_index() == 4);

  deliver(probes);
  CHECK(b->raft.log().last_index() == 4);
  CHECK(match() == 4);
  a.step(Received{rejection});
  CHECK(match() == 4);
}

TEST_CASE_FIXTURE(ForgetfulFollower, "a follower elects no log that lacks what it heard of") {
  put_back();
  heartbeat();
  b->step(Tick{.now = now + 10'000'000, .random = 1});
  REQUIRE(b->raft.role() == Role::pre_candidate);
  const VoteReply granted{.pre = true, .term = 1, .request_term = 2, .granted = true};
  b->step(Received{{.from = "c", .to = "b", .body = granted}});
  CHECK(b->raft.role() == Role::pre_candidate);

  for (const Index last : {3U, 4U}) {
    const VoteRequest request{.term = 2, .last_log = {.index = last, .term = 1}};
    const auto sent = b->step(Received{{.from = "c", .to = "b", .body = request}});
    CHECK(std::get<VoteReply>(sent.at(0).body).granted == (last == 4));
  }
}

}  // namespace
}  // namespace quorate
