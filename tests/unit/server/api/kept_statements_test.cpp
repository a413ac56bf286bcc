#include "server/api/kept_statements.hpp"

#include <doctest/doctest.h>

#include "core/data/write_lock_steps.hpp"

namespace quorate {
namespace {

// Appends one statement, and returns the prefix that ends with it.
KeptStatements::Prefix keep_one(KeptStatements& kept, const std::string& id,
                                KeptStatements::Prefix after, const std::string& sql) {
  const Repetition answered{.clock_ms = 1, .answer = digest_of(sql)};
  kept.append(id, after, {{.sql = sql, .repetition = answered}});
  return {.count = after.count + 1, .progress = progress_after(after.progress, answered)};
}

TEST_CASE("kept statements are found only by the state that they belong to") {
  KeptStatements kept(1'000'000);
  const auto first = keep_one(kept, "a", {}, "one");
  const auto second = keep_one(kept, "a", first, "two");
  CHECK(kept.find("a", second).value_or(std::vector<Statement>(1)).back().sql == "two");
  CHECK_FALSE(kept.find("b", second));

  const auto other = keep_one(kept, "a", first, "instead");
  CHECK_FALSE(kept.find("a", second));
  CHECK(kept.find("a", other));
  kept.forget("a");
  CHECK_FALSE(kept.find("a", first));
}

TEST_CASE("kept statements make room for newer ones, but not for one that is too large") {
  KeptStatements kept(10'000);
  const std::string sql(3'000, 'x');
  const auto oldest = keep_one(kept, "oldest", {}, sql);
  const auto large = keep_one(kept, "large", {}, std::string(20'000, 'x'));
  CHECK_FALSE(kept.find("large", large));
  CHECK(kept.find("oldest", oldest));
  for (const char* id : {"a", "b", "newest"}) keep_one(kept, id, {}, sql);
  CHECK_FALSE(kept.find("oldest", oldest));
  CHECK(kept.find("newest", oldest));
}

}  // namespace
}  // namespace quorate
