#include <doctest/doctest.h>

#include "core/writing/outcome_lookup.hpp"
#include "tests/unit/core/node/lone_node.hpp"

namespace quorate {
namespace {

// Returns the database of a cluster that was restored at this index. Its idempotency keys are gone.
std::shared_ptr<MemoryDisk> restored_at(Index index) {
  auto content = content_at(0);
  MemoryEngine engine(content);
  const std::string outcome = encode(KeptOutcome{.request = {}, .receipt = {.index = index}});
  const KeyedOutcome note{
      .key = std::string(kRestoredKey), .keep_us = 3'600'000'000, .bytes = outcome};
  REQUIRE(engine.commit_at({.index = 0, .term = 1}, {.outcomes = {note}}));
  return content;
}

}  // namespace

TEST_CASE("a transaction that may be in the restored content is not run again") {
  LoneNode surroundings(restored_at(7));
  const auto node = surroundings.start();
  REQUIRE(surroundings.write(*node, "CREATE TABLE t (id INTEGER PRIMARY KEY)"));
  const auto forward = [&](const std::string& key, Index since) {
    std::optional<Result<WriteReceipt>> answer;
    Transaction transaction{.id = key, .statements = {{.sql = "INSERT INTO t (id) VALUES (1)"}}};
    transaction.key = {.key = key, .request = {}, .keep_us = 1'000'000};
    transaction.forwarded = true;
    node->submit({.transaction = std::move(transaction),
                  .since = since,
                  .deadline_us = surroundings.executor.time_us + 10'000'000,
                  .done = [&answer](Result<WriteReceipt> given) { answer = std::move(given); }});
    surroundings.executor.run();
    REQUIRE(answer);
    return std::move(*answer);
  };
  const auto older = forward("sent before the restore", 6);
  REQUIRE_FALSE(older);
  CHECK(older.error().outcome == Outcome::unknown);
  CHECK(forward("sent after it", 7));
}

}  // namespace quorate
