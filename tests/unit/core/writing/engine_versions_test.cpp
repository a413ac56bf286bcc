// Tests a rolling upgrade, in which nodes run different versions of the engine.
#include "tests/unit/core/node/lone_node.hpp"

namespace quorate {
namespace {

TEST_CASE("the schema stays as it is while another node runs another version of the engine") {
  LoneNode surroundings;
  const auto node = surroundings.start();
  const auto write = [&](const char* sql) { return surroundings.write(*node, sql); };
  const auto hear_of = [&](const char* version) {
    node->receive({.from = "b",
                   .to = "a",
                   .body = AppliedReport{.applied = {.index = 1}, .engine_version = version}});
    surroundings.executor.run_later();
  };
  REQUIRE(write("CREATE TABLE t (id INTEGER PRIMARY KEY)"));
  hear_of("2");
  const auto refused = write("CREATE TABLE u (id INTEGER PRIMARY KEY)");
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == ErrorCode::node_unavailable);
  CHECK(refused.error().node == "b");
  CHECK(write("INSERT INTO t (id) VALUES (1)"));
  hear_of("1");
  CHECK(write("CREATE TABLE u (id INTEGER PRIMARY KEY) "));
}

}  // namespace
}  // namespace quorate
