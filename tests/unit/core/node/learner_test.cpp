// Tests when a learner becomes a voter.
#include "tests/unit/core/node/scripted_follower.hpp"

namespace quorate {
namespace {

TEST_CASE("a learner becomes a voter only once it has every database") {
  ScriptedFollower pair({.id = {}, .voter = false});
  const auto votes = [&pair] { return pair.node->consensus_view().membership->find("b")->voter; };
  pair.talk(100, {.fetches_databases = true, .lacks_databases = true});
  CHECK_FALSE(votes());
  pair.talk(100, {.lacks_databases = true});
  CHECK_FALSE(votes());
  pair.talk(100, {});
  CHECK(votes());
}

}  // namespace
}  // namespace quorate
