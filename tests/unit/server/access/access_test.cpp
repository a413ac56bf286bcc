#include <doctest/doctest.h>

#include "base/secrets/secrets.hpp"
#include "server/access/login_throttle.hpp"
#include "server/access/user_quota.hpp"

namespace quorate {
namespace {

using std::chrono::seconds;
const std::chrono::steady_clock::time_point kBegin{seconds(1'000'000)};

TEST_CASE("passwords and tokens") {
  const std::string hash = hash_password("secret");
  CHECK(hash.starts_with("$argon2id$"));
  CHECK(is_password("secret", hash));
  CHECK_FALSE(is_password("Secret", hash));
  CHECK_FALSE(is_password("secret", ""));
  CHECK(hash != hash_password("secret"));

  const std::string id = random_id();
  const std::string secret = random_secret();
  CHECK(secret.size() == 43);
  const std::string token = make_token(id, secret);
  REQUIRE(parse_token(token));
  CHECK(parse_token(token)->id == id);
  CHECK(parse_token(token)->secret == secret);
  for (const std::string& bad :
       {std::string(), std::string("quorate_"), std::string("quorate_abc_def"), "x" + token})
    CHECK_FALSE(parse_token(bad));
}

TEST_CASE("whoever fails to log in again and again waits longer and longer") {
  LoginThrottle throttle;
  std::chrono::steady_clock::time_point now = kBegin;
  for (int i = 0; i < 5; ++i) throttle.note_failure("a", seconds(60), now);
  CHECK(throttle.wait_time("a", now) == seconds(0));
  for (const int expected : {1, 2, 4, 8, 16, 32, 60, 60}) {
    throttle.note_failure("a", seconds(60), now);
    CHECK(throttle.wait_time("a", now) == seconds(expected));
    now += seconds(expected);
    CHECK(throttle.wait_time("a", now) == seconds(0));
  }
  CHECK(throttle.wait_time("b", now) == seconds(0));
  throttle.note_success("a");
  throttle.note_failure("a", seconds(60), now);
  CHECK(throttle.wait_time("a", now) == seconds(0));
}

TEST_CASE("a user stays within the limits") {
  UserQuota quota;
  const UserLimits limits{.requests_per_second = 2, .concurrent_requests = 2};
  auto first = quota.begin("a", limits, kBegin);
  const auto second = quota.begin("a", limits, kBegin);
  CHECK(first);
  CHECK(second);
  const auto third = quota.begin("a", limits, kBegin + seconds(10));
  REQUIRE_FALSE(third);
  CHECK(third.error().message.find("in progress") != std::string::npos);
  first->reset();
  CHECK(quota.begin("a", limits, kBegin + seconds(10)));
  CHECK(quota.begin("a", limits, kBegin + seconds(10)));
  CHECK_FALSE(quota.begin("a", limits, kBegin + seconds(10)));
  CHECK(quota.begin("b", limits, kBegin));
  CHECK(quota.begin("c", {}, kBegin));
}

TEST_CASE("the quota forgets idle users, and only those") {
  UserQuota quota;
  const UserLimits limits{.requests_per_second = 1, .concurrent_requests = 1};
  const auto running = quota.begin("running", limits, kBegin);
  for (int i = 0; i < 10'000; ++i)
    REQUIRE(quota.begin(std::to_string(i), limits, kBegin + seconds(i)));
  CHECK(quota.size() <= 1'000);

  const auto later = kBegin + seconds(20'000);
  CHECK(quota.begin("recent", limits, later));
  for (int i = 0; i < 2'000; ++i) REQUIRE(quota.begin(std::to_string(i), limits, later));
  CHECK_FALSE(quota.begin("running", limits, later));
  CHECK_FALSE(quota.begin("recent", limits, later));
}

}  // namespace
}  // namespace quorate
