// Tests a member that comes back without its files.
#include "tests/unit/core/node/lone_node.hpp"

namespace quorate {
namespace {

TEST_CASE("what a node had applied before it lost its files says nothing of it now") {
  LoneNode surroundings;
  ManualExecutor& executor = surroundings.executor;
  const auto node = surroundings.start();
  const auto join = [&](Instance instance) {
    std::optional<Result<CallResponse>> answer;
    node->serve({.timeout_us = 1'000'000,
                 .body = MemberCall{.member = {.id = "b", .instance = instance, .voter = false}}},
                [&answer](Result<CallResponse> given) { answer = std::move(given); });
    executor.run();
    REQUIRE(answer);
    REQUIRE(*answer);
  };
  const auto report = [&](Index applied) {
    node->receive(
        {.from = "b", .to = "a", .body = AppliedReport{.applied = {.index = applied, .term = 1}}});
    executor.run_later();
    const auto& reports = node->view().reports;
    REQUIRE(reports.contains("b"));
    return reports.at("b").applied.index;
  };
  join(7);
  CHECK(report(5'000) == 5'000);
  executor.time_us += 10'000'000;
  join(8);
  CHECK(report(3) == 3);
}

}  // namespace
}  // namespace quorate
