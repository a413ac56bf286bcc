// A quiet leader responds before it applies the entry to its database. The control lets a read miss
// what the client was told.
#include <doctest/doctest.h>

#include "tests/unit/core/node/lone_node.hpp"

namespace quorate {
namespace {

// Returns how many rows a client finds that reads as soon as it has the response to its first
// INSERT.
std::size_t rows_after_insert(std::optional<Rule> broken) {
  LoneNode surroundings;
  ManualExecutor& executor = surroundings.executor;
  const auto node = surroundings.start(broken);
  REQUIRE(surroundings.write(*node, "CREATE TABLE t (id INTEGER PRIMARY KEY)"));
  std::optional<Result<WriteReceipt>> written;
  surroundings.submit(*node, "INSERT INTO t (id) VALUES (1)", written);
  while (!written && executor.run_one()) {
  }
  REQUIRE(written);
  REQUIRE(*written);
  CHECK(node->applied_index() < (*written)->index);

  std::optional<Result<QueryResponse>> found;
  node->reads().query(kMainDatabase, {.sql = "SELECT id FROM t", .parameters = {}}, 0,
                      executor.time_us + 10'000'000,
                      [&found](Result<QueryResponse> answer) { found = std::move(answer); });
  executor.run_newest();
  executor.run();
  CHECK(node->applied_index() == (*written)->index);
  REQUIRE(found);
  REQUIRE(*found);
  return (*found)->result.rows.size();
}

TEST_CASE("a client finds what it was told was written, though it is applied later") {
  CHECK(rows_after_insert(std::nullopt) == 1);
  CHECK(rows_after_insert(Rule::read_what_was_answered) == 0);
}

}  // namespace
}  // namespace quorate
