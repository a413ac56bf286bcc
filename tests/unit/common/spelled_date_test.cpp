#include "common/values/spelled_date.hpp"

#include <doctest/doctest.h>

namespace quorate {
namespace {

TEST_CASE("time: every form of RFC 3339 gives its instant") {
  constexpr std::int64_t kInstantUs = 1'769'851'800'000'000;
  for (const char* text :
       {"2026-01-31T09:30:00Z", "2026-01-31t09:30:00z", "2026-01-31 09:30:00Z",
        "2026-01-31T11:30:00+02:00", "2026-01-31T11:30:00 02:00", "2026-01-30T23:00:00-10:30"})
    CHECK(unix_us_of(text) == kInstantUs);
  CHECK(unix_us_of("2026-01-31T09:30:00.5Z") == kInstantUs + 500'000);
  CHECK(unix_us_of("2026-01-31T09:30:00.123456789+00:00") == kInstantUs + 123'456);
  for (const char* text :
       {"", "2026-01-31", "2026-01-31T09:30:00", "2026-01-31T09:30:00.25", "2026-01-31T09:30+02:00",
        "2026-02-30T09:30:00Z", "2026-01-31T24:00:00Z", "2026-01-31T09:30:00+24:00",
        "2026-01-31T09:30:00Zx", "31.01.2026 09:30:00Z"})
    CHECK_FALSE(unix_us_of(text));
}

TEST_CASE("time: a spelled date gets SQLite's form, which compares in UTC") {
  CHECK(read_spelled_date("31.01.2026 9:30 PM +01", DateOrder::day_first) ==
        "2026-01-31 21:30:00 +01:00");
  CHECK(read_spelled_date("2026-01-31T09:30", DateOrder::day_first) == "2026-01-31T09:30");
  CHECK(utc_time_of("2026-01-01T00:30:00.250+01:00") == "2025-12-31 23:30:00.25");
  CHECK(utc_time_of("2026-01-31 09:30") == "2026-01-31 09:30:00");
  CHECK(utc_time_of("2026-01-31") == "2026-01-31 00:00:00");
  CHECK_FALSE(utc_time_of("31.01.2026"));
}

}  // namespace
}  // namespace quorate
