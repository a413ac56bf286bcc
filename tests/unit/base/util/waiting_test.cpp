#include "base/util/waiting.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <expected>

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kBriefWait{2};
constexpr std::chrono::minutes kAmpleWait{1};

TEST_CASE("polling pauses between its checks, until the condition holds") {
  const SteadyTime began = SteadyTime::clock::now();
  int checks = 0;
  const bool is_met = poll_until(began + kAmpleWait, kBriefWait, [&] { return ++checks == 3; });
  CHECK(is_met);
  CHECK(checks == 3);
  CHECK((SteadyTime::clock::now() >= began + 2 * kBriefWait));
}

TEST_CASE("polling ends at the deadline, but always checks once") {
  const SteadyTime deadline = SteadyTime::clock::now() + 3 * kBriefWait;
  CHECK_FALSE(poll_until(deadline, kBriefWait, [] { return false; }));
  CHECK((SteadyTime::clock::now() >= deadline));
  CHECK(poll_until(deadline, kBriefWait, [] { return true; }));
}

TEST_CASE("retries end with a success, a final error or the deadline") {
  const auto retry = [](SteadyTime::duration time, int final_error) {
    int attempts = 0;
    const auto attempt = [&]() -> std::expected<int, int> {
      if (++attempts < 3) return std::unexpected(attempts);
      return attempts;
    };
    return retry_until(SteadyTime::clock::now() + time, kBriefWait, attempt,
                       [&](int error) { return error != final_error; });
  };
  CHECK(retry(kAmpleWait, 0).value_or(0) == 3);
  CHECK((retry(kAmpleWait, 2) == std::unexpected(2)));
  CHECK((retry({}, 0) == std::unexpected(1)));
}

TEST_CASE("a sleep tells whether it has lasted or was stopped") {
  std::stop_source source;
  const SteadyTime began = SteadyTime::clock::now();
  CHECK(sleep_unless_stopped(source.get_token(), kBriefWait));
  CHECK((SteadyTime::clock::now() >= began + kBriefWait));
  source.request_stop();
  CHECK_FALSE(sleep_unless_stopped(source.get_token(), kAmpleWait));
}

TEST_CASE("background work repeats when it is due, and a stop ends its sleep") {
  const SteadyTime late = SteadyTime::clock::now() + kAmpleWait;
  std::atomic<int> rounds = 0;
  std::jthread thread = repeat_in_background(
      [&](const std::stop_token&) { return ++rounds < 3 ? SteadyTime::clock::now() : late; });
  poll_until(late, kBriefWait, [&] { return rounds >= 3; });
  thread.request_stop();
  thread.join();
  CHECK(rounds.load() == 3);
  CHECK((SteadyTime::clock::now() < late));
}

}  // namespace
}  // namespace quorate
