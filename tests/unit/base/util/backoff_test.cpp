#include "base/util/backoff.hpp"

#include <doctest/doctest.h>

#include <limits>

namespace quorate {

TEST_CASE("a back-off doubles up to its limit, by the last pause or by the failures") {
  using std::chrono::milliseconds;
  const Backoff<> backoff{.first = milliseconds(100), .longest = milliseconds(500)};
  milliseconds pause(0);
  std::uint64_t failures = 0;
  CHECK(backoff.after_failures(failures).count() == 0);
  for (const int expected_ms : {100, 200, 400, 500, 500}) {
    pause = backoff.after(pause);
    ++failures;
    CHECK(pause.count() == expected_ms);
    CHECK(backoff.after_failures(failures).count() == expected_ms);
  }
  CHECK(backoff.after_failures(std::numeric_limits<std::uint64_t>::max()).count() == 500);
}

TEST_CASE("the limit of a back-off wins over its first pause") {
  using std::chrono::seconds;
  for (const int limit_s : {0, 3}) {
    const Backoff<seconds> backoff{.first = seconds(5), .longest = seconds(limit_s)};
    CHECK(backoff.after(seconds(0)).count() == limit_s);
    CHECK(backoff.after_failures(1).count() == limit_s);
  }
}

}  // namespace quorate
