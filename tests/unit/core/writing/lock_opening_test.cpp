// The first step of a transaction is answered only once it is certain to have seen current data.
// The control answers it on a leader that may have been replaced.
#include <doctest/doctest.h>

#include "tests/unit/core/node/node_pair.hpp"

namespace quorate {
namespace {

void send_opening(NodePair& pair, NodePair::Answer& answer) {
  pair.a->submit({.transaction = {.id = "opening",
                                  .statements = {{.sql = "SELECT id FROM t",
                                                  .repetition = Repetition{.clock_ms = 1}}},
                                  .lock = LockStep::opening(1)},
                  .deadline_us = pair.executor.time_us + 60'000'000,
                  .done = [&answer](Result<WriteReceipt> given) { answer = std::move(given); }});
}

bool opens_without_a_majority(std::optional<Rule> broken) {
  NodePair::Answer opening;
  NodePair pair(broken);
  pair.pass_first_moments();
  send_opening(pair, opening);
  pair.work();
  const bool is_answered = opening.has_value();
  pair.settle();
  CHECK(NodePair::is_applied(opening));
  return is_answered;
}

// Returns whether an opening that waits for the write before it is answered together with that.
bool opens_with_the_commit(bool arrives_before_closing) {
  NodePair::Answer opening;
  NodePair pair;
  pair.pass_first_moments();
  const NodePair::Answer& inserted = pair.insert(1);
  if (!arrives_before_closing) pair.work();
  send_opening(pair, opening);
  pair.wait(1);
  for (pair.work(); !inserted; pair.work()) {
    REQUIRE_FALSE(pair.transport.messages.empty());
    for (Message& message : std::exchange(pair.transport.messages, {})) {
      DbNode& receiver = message.to == "a" ? *pair.a : *pair.b;
      receiver.receive(std::move(message));
    }
  }
  const bool is_answered = opening.has_value();
  pair.settle();
  const Result<WriteReceipt> receipt = opening.value_or(fail(ErrorCode::internal, "no answer"));
  REQUIRE(receipt);
  CHECK(receipt->result.statements.front().rows.size() == 1);
  return is_answered;
}

TEST_CASE("no step opens on a leader that no majority has followed since it was asked") {
  CHECK_FALSE(opens_without_a_majority(std::nullopt));
  CHECK(opens_without_a_majority(Rule::open_turns_on_current_data));
}

TEST_CASE("only a batch that is closed after the opening has arrived confirms the leader for it") {
  CHECK(opens_with_the_commit(true));
  CHECK_FALSE(opens_with_the_commit(false));
}

}  // namespace
}  // namespace quorate
