#include "server/backup/writing/applied_horizon.hpp"

#include <doctest/doctest.h>

namespace quorate {
namespace {

NodeStatus lagging_node(std::uint64_t applied, std::uint64_t commit) {
  NodeStatus node;
  node.applied_index = applied;
  node.lag = commit - applied;
  return node;
}

TEST_CASE("backup: the horizon stands still while committed entries are not applied") {
  AppliedHorizon horizon;
  CHECK(horizon.advance(lagging_node(5, 5), 100) == 100);
  CHECK(horizon.advance(lagging_node(7, 9), 200) == 100);
  CHECK(horizon.advance(lagging_node(8, 12), 300) == 100);
  CHECK(horizon.advance(lagging_node(12, 12), 400) == 400);
}

TEST_CASE("backup: the horizon follows a node that always lags a little") {
  AppliedHorizon horizon;
  CHECK(horizon.advance(lagging_node(5, 6), 100) == 100);
  CHECK(horizon.advance(lagging_node(15, 16), 200) == 100);
  CHECK(horizon.advance(lagging_node(25, 26), 300) == 200);
  CHECK(horizon.advance(lagging_node(35, 36), 400) == 300);
}

}  // namespace
}  // namespace quorate
