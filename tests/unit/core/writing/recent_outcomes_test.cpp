#include "core/writing/recent_outcomes.hpp"

#include <doctest/doctest.h>

namespace quorate {
namespace {

TEST_CASE("what was applied takes the place of an earlier refusal, and keeps it") {
  RecentOutcomes outcomes(0);
  const auto refused = [](const char* why) {
    return std::unexpected(Error{.code = ErrorCode::version_conflict, .message = why});
  };
  outcomes.remember("t", 5, refused("first"));
  outcomes.remember("t", 6, refused("second"));
  CHECK(outcomes.find("t")->error().message == "second");
  outcomes.remember("t", 7, WriteReceipt{.index = 7});
  outcomes.remember("t", 8, refused("too late"));
  REQUIRE(outcomes.find("t")->has_value());
  CHECK((*outcomes.find("t"))->index == 7);
}

TEST_CASE("the oldest outcomes are forgotten, and it is known from where on") {
  RecentOutcomes outcomes(3);
  for (Index index = 4; index <= RecentOutcomes::kMaxOutcomes + 4; ++index)
    outcomes.remember(std::to_string(index), index, WriteReceipt{.index = index});
  const bool has_forgotten = !outcomes.find("4");
  CHECK(has_forgotten);
  CHECK_FALSE(outcomes.reaches_back_to(3));
}

TEST_CASE("what is forgotten of one database puts no other in doubt") {
  constexpr DatabaseId kBusy = 1;
  constexpr DatabaseId kQuiet = 2;
  RecentOutcomes outcomes(0);
  for (Index index = 1; index <= RecentOutcomes::kMaxOutcomes + 1; ++index)
    outcomes.remember(std::to_string(index), index, WriteReceipt{.index = index}, kBusy);
  CHECK_FALSE(outcomes.reaches_back_to(0, kBusy));
  CHECK(outcomes.reaches_back_to(0, kQuiet));
}

}  // namespace
}  // namespace quorate
