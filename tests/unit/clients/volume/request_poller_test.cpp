#include "clients/volume/kernel/request_poller.hpp"

#include <doctest/doctest.h>

namespace quorate::volume {

TEST_CASE("polling for requests pauses only after it has lost the core, and never for long") {
  using std::chrono::milliseconds;
  const SteadyTime start = SteadyTime::clock::now();
  RequestPoller poller;
  poller.note_poll(start, start + std::chrono::microseconds(150));
  CHECK(poller.paused_until() < start);
  poller.note_poll(start, start + milliseconds(3));
  CHECK(poller.paused_until() == start + milliseconds(63));
  // As after SIGSTOP.
  poller.note_poll(start, start + milliseconds(60'000));
  CHECK(poller.paused_until() == start + milliseconds(60'200));
}

}  // namespace quorate::volume
