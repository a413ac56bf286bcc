// A leader runs and proposes batches while earlier ones are undecided.
#include "tests/unit/core/node/node_pair.hpp"

namespace quorate {
namespace {

using Answer = NodePair::Answer;

// Inserts the row in a batch of its own, of which the follower does not hear yet.
const Answer& send_alone(NodePair& pair, int id, std::optional<IdempotencyKey> key = {}) {
  pair.wait();
  const Answer& answer = pair.insert(id, std::move(key));
  pair.work();
  return answer;
}

TEST_CASE("batches follow undecided ones into the log, up to a limit") {
  NodePair pair;
  for (int id = 1; id < 10; ++id) send_alone(pair, id);
  const Answer& last = send_alone(pair, 10);
  CHECK(pair.undecided() == BatchDecider::kMostInFlight);
  CHECK(pair.rows() == 0);
  CHECK_FALSE(last);
  pair.settle();
  CHECK(NodePair::is_applied(last));
  CHECK(pair.rows() == 10);
}

TEST_CASE("transactions that arrive during a quick commit share one batch") {
  NodePair pair;
  send_alone(pair, 1);
  const Answer& first = pair.insert(2);
  for (int id = 3; id < 40; ++id) {
    pair.insert(id);
    pair.work();
  }
  const Answer& last = pair.insert(40);
  pair.settle();
  REQUIRE(NodePair::is_applied(first));
  REQUIRE(NodePair::is_applied(last));
  CHECK((*first)->index == (*last)->index);
}

TEST_CASE("a refusal waits for the undecided batch that caused it") {
  NodePair pair;
  send_alone(pair, 1);
  const Answer& refused = send_alone(pair, 1);
  CHECK_FALSE(refused);
  pair.settle();
  REQUIRE(refused);
  REQUIRE_FALSE(*refused);
  CHECK(refused->error().code == ErrorCode::constraint_failed);
}

TEST_CASE("a retry with the key of an undecided transaction gets its outcome") {
  NodePair pair;
  const IdempotencyKey key{.key = "k", .request = {}, .keep_us = 1'000'000};
  const Answer& first = send_alone(pair, 1, key);
  const Answer& retry = send_alone(pair, 1, key);
  pair.settle();
  REQUIRE(NodePair::is_applied(first));
  REQUIRE(NodePair::is_applied(retry));
  CHECK((*retry)->index == (*first)->index);
}

TEST_CASE("a batch whose changes fail is run one transaction at a time") {
  NodePair pair;
  const Answer& earlier = send_alone(pair, 1);
  // Fails the batch of three, and then the second transaction.
  int calls = 0;
  pair.content->fault = [&calls](std::string_view operation) -> std::optional<Error> {
    if (operation != "changes") return std::nullopt;
    ++calls;
    if (calls != 1 && calls != 3) return std::nullopt;
    return Error{.code = ErrorCode::not_supported, .message = "no changes"};
  };
  pair.wait();
  const Answer& before = pair.insert(2);
  const Answer& offender = pair.insert(3);
  const Answer& after = pair.insert(4);
  pair.settle();
  CHECK(NodePair::is_applied(earlier));
  CHECK(NodePair::is_applied(before));
  CHECK(NodePair::is_applied(after));
  REQUIRE(offender);
  REQUIRE_FALSE(*offender);
  CHECK(offender->error().code == ErrorCode::not_supported);
  CHECK(pair.rows() == 3);
  CHECK_FALSE(pair.observer.down);
}

// A batch fails on top of an undecided one, which drops the draft, and another one follows. Returns
// whether all copies can take what is committed.
bool survives_dropped_draft(std::optional<Rule> broken) {
  NodePair pair(broken);
  send_alone(pair, 1);
  pair.content->fault = [](std::string_view operation) -> std::optional<Error> {
    if (operation != "changes") return std::nullopt;
    return Error{.code = ErrorCode::not_supported, .message = "no changes"};
  };
  REQUIRE(send_alone(pair, 2));
  pair.content->fault = nullptr;
  send_alone(pair, 3);
  pair.settle();
  return !pair.observer.down && pair.rows() == 2;
}

TEST_CASE("after the draft is dropped, nothing runs until the batches in flight are applied") {
  CHECK(survives_dropped_draft(std::nullopt));
  CHECK_FALSE(survives_dropped_draft(Rule::drain_after_dropping));
}

// The log refuses a batch during a leadership transfer, which then fails. The next batch is ready
// before the writer hears of the refusal. Returns whether all copies can take what is committed.
bool survives_refused_batch(std::optional<Rule> broken) {
  NodePair pair(broken);
  const std::int64_t timeout_us = to_us(Timing{}.election_timeout);
  pair.a->serve({.timeout_us = 1, .body = TransferCall{.to = "b"}}, [](const auto&) {});
  pair.settle();
  pair.wait(timeout_us / 2);
  // The follower's reply keeps the leader from stepping down.
  pair.consensus.run_later();
  pair.lanes.run_later();
  pair.settle();
  pair.insert(1);
  pair.executor.run();
  pair.insert(2);
  pair.consensus.run();
  pair.wait(timeout_us / 2 + 10'000);
  pair.consensus.run_later();
  pair.settle();
  return !pair.observer.down;
}

TEST_CASE("a batch is not proposed before the log has accepted the one it builds on") {
  CHECK(survives_refused_batch(std::nullopt));
  CHECK_FALSE(survives_refused_batch(Rule::propose_after_acceptance));
}

}  // namespace
}  // namespace quorate
