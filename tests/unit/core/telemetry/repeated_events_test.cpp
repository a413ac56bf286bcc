#include "core/telemetry/repeated_events.hpp"

#include <doctest/doctest.h>

#include <string>

namespace quorate {

TEST_CASE("the same event is worth a line at the first, the tenth, the hundredth time") {
  RepeatedEvents events;
  std::string told;
  for (int i = 1; i <= 200; ++i) {
    if (const unsigned times = events.note("a", std::chrono::minutes(1)))
      told += std::to_string(times) + ' ';
  }
  CHECK(told == "1 10 100 ");
}

TEST_CASE("thousands of different events do not fill a log") {
  RepeatedEvents events;
  int told = 0;
  for (int i = 0; i < 20'000; ++i)
    told += events.note(std::to_string(i), std::chrono::minutes(1)) != 0 ? 1 : 0;
  CHECK(told > 100);
  CHECK(told < 400);
}

}  // namespace quorate
