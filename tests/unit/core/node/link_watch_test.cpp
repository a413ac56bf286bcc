#include "core/node/link_watch.hpp"

#include <doctest/doctest.h>

#include <set>

namespace quorate {
namespace {

TEST_CASE("a link is missed after a while, but not for the time in which all were down") {
  Membership membership;
  for (const char* id : {"n1", "n2", "n3"}) membership.members.push_back({.id = id});
  LinkWatch watch;
  const auto look = [&](std::int64_t now_us, const std::set<NodeId>& reached) {
    return watch.look(membership, "n2", now_us,
                      [&reached](const NodeId& id) { return reached.contains(id); });
  };
  constexpr std::int64_t kWhile = LinkWatch::kPatienceUs;
  CHECK(look(0, {}).empty());
  CHECK(look(2 * kWhile, {"n1"}).empty());
  CHECK(look(3 * kWhile, {"n1"}) == std::vector<NodeId>{"n3"});
  CHECK(look(4 * kWhile, {"n1", "n3"}).empty());
  CHECK(look(5 * kWhile, {"n1"}).empty());
}

}  // namespace
}  // namespace quorate
