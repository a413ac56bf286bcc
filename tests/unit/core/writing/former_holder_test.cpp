// A single write must not overtake the transaction that held the lock under the last leader. The
// control is a cluster that has seen no such transactions, whose new leader does not wait.
#include <doctest/doctest.h>

#include "core/data/commit_key.hpp"
#include "tests/unit/core/node/node_pair.hpp"

namespace quorate {
namespace {

// Returns whether a write runs at once in a term that has just begun, after a commit with this key.
bool runs_at_once_after(const std::string& key) {
  NodePair pair;
  const NodePair::Answer& first = pair.insert(1, IdempotencyKey{.key = key, .keep_us = 1'000'000});
  pair.settle();
  REQUIRE(NodePair::is_applied(first));
  const NodePair::Answer& second = pair.insert(2);
  pair.wait();
  pair.settle();
  const bool is_at_once = second.has_value();
  pair.pass_first_moments();
  pair.executor.run_later();
  pair.settle();
  CHECK(NodePair::is_applied(second));
  return is_at_once;
}

TEST_CASE("a new leader holds single writes back briefly, if the write lock was in use") {
  CHECK_FALSE(runs_at_once_after(commit_key("1")));
  CHECK_FALSE(runs_at_once_after("ada\n" + commit_key("1")));
  CHECK(runs_at_once_after("ada\nother"));
}

}  // namespace
}  // namespace quorate
