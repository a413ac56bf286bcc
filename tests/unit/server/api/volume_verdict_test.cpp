#include "server/volumes/volume_verdict.hpp"

#include <doctest/doctest.h>

namespace quorate::volume {
namespace {

using ApplicationState = ApplicationReport::State;

HealthReason reason_with_owner(const MountReport& owner, std::vector<MountReport> failed = {}) {
  return judge_volume({.name = "v",
                       .state = VolumeState(),
                       .owner = owner,
                       .failed_hosts = std::move(failed)})
      .reason;
}

TEST_CASE("a volume without hosts is stopped, and one with only standbys or a silent owner down") {
  VolumeStatus status{.name = "v", .state = VolumeState()};
  CHECK(judge_volume(status).is_ok());
  status.standbys.push_back({.silent_ms = 5'000});
  CHECK(judge_volume(status).is_ok());
  status.standbys.emplace_back();
  CHECK(judge_volume(status).reason == HealthReason::no_owner);
  CHECK(reason_with_owner({.silent_ms = 5'000}) == HealthReason::no_owner);
}

TEST_CASE("an owner that is slow serves, and one that has waited for long does not") {
  CHECK(reason_with_owner({.lag_ms = 8'000}) == HealthReason::none);
  CHECK(reason_with_owner({.lag_ms = 20'000}) == HealthReason::owner_stalled);
}

TEST_CASE("an application that runs again serves after one failure, but not after two") {
  const auto host = [](ApplicationState state, std::uint32_t failures) {
    return MountReport{.application = {.state = state, .failures = failures}};
  };
  const MountReport running = host(ApplicationState::running, 0);
  CHECK(reason_with_owner(host(ApplicationState::running, 1)) == HealthReason::none);
  CHECK(reason_with_owner(running, {host(ApplicationState::exited, 1)}) == HealthReason::none);
  for (const HealthReason reason :
       {reason_with_owner(host(ApplicationState::exited, 1)),
        reason_with_owner(host(ApplicationState::starting, 1)),
        reason_with_owner(host(ApplicationState::running, 2)),
        reason_with_owner(running, {host(ApplicationState::exited, 2)})})
    CHECK(reason == HealthReason::application_failing);
}

TEST_CASE("an owner's problem is the cause while it is down, and otherwise a warning") {
  VolumeStatus status{.name = "v", .state = VolumeState()};
  status.owner = {.application = {.state = ApplicationState::exited}, .problem = "A cause."};
  status.standbys.emplace_back();
  CHECK(judge_volume(status).detail.ends_with(" A cause."));
  CHECK(volume_warnings(status).empty());
  status.owner->application.state = ApplicationState::running;
  status.standbys.front().problem = "Another.";
  CHECK(judge_volume(status).is_ok());
  CHECK(volume_warnings(status).size() == 2);
  status.owner->address = "10.0.0.50";
  CHECK(volume_warnings(status).back().contains("--floating-ip"));
}

}  // namespace
}  // namespace quorate::volume
