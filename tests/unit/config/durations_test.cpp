#include "config/durations.hpp"

#include <doctest/doctest.h>

namespace quorate {

TEST_CASE("durations have units, and a bare number has that of its setting") {
  const auto ms = [](const char* text) { return parse_duration(text, DurationUnit::milliseconds); };
  CHECK(ms("250") == 250);
  CHECK(ms("250ms") == 250);
  CHECK(ms("10 s") == 10'000);
  CHECK(ms("0.1s") == 100);
  CHECK(ms("1d 2h3m4s5ms") == 93'784'005);
  CHECK(parse_duration("250", DurationUnit::seconds) == 250);
  CHECK(parse_duration("1.5h", DurationUnit::seconds) == 5'400);
  CHECK(parse_duration("2000ms", DurationUnit::seconds) == 2);
  CHECK(parse_duration("1500ms", DurationUnit::seconds).error() ==
        "must be a whole number of seconds");
  for (const char* const text : {"", "s", "-1s", "1.5", "1.s", ".5s", "0.5ms", "1M", "1w", "1h30",
                                 "1s1s", "1s1m", "1ms1ms", "36526d", "99999999999999999999s"}) {
    CAPTURE(text);
    CHECK_FALSE(ms(text).has_value());
  }
}

}  // namespace quorate
