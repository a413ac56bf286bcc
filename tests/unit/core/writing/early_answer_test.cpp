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
  Index written = 0;
  std::optional<Result<QueryResponse>> found;
  const std::int64_t deadline_us = executor.time_us + 10'000'000;
  const auto read = [&](Result<WriteReceipt> receipt) {
    written = receipt.value().index;
    CHECK(node->applied_index() < written);
    node->reads().query(kMainDatabase, {.sql = "SELECT id FROM t", .parameters = {}}, 0,
                        deadline_us,
                        [&found](Result<QueryResponse> answer) { found = std::move(answer); });
    // The other threads are faster than the lane, which is in this call.
    executor.run();
  };
  node->submit(
      {.transaction = {.id = "1", .statements = {{.sql = "INSERT INTO t (id) VALUES (1)"}}},
       .deadline_us = deadline_us,
       .done = read});
  executor.run();
  CHECK(node->applied_index() == written);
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
