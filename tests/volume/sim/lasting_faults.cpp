#include "tests/volume/sim/lasting_faults.hpp"

#include <array>

#include "base/json/json_tree.hpp"

namespace quorate::volume::simulation {
namespace {

constexpr std::int64_t kBackWithinUs = 20 * kSecond;
// Each host has its turn, and its stall counts from then.
constexpr std::int64_t kNamedPerHostUs = 15 * kSecond;

// What was committed before the fault may still be acknowledged during its first second.
void expect_service(World& world) {
  const std::int64_t began_us = now_us();
  if (!poll_until([&] { return world.stage.acknowledged_us > began_us + kSecond; }, kBackWithinUs))
    violate("no progress: the application does not serve, although a host is healthy");
}

bool passes_status(World& world) {
  const Result<std::string> body = world.operator_link.client.try_for_body(
      {.method = "GET", .path = std::string("/db/") + mount_sim::kDatabaseName + "/v1/volume"});
  return body && JsonTree::parse(*body).at("health").at("ok") == true;
}

void hang_cache(World& world, SimHost& owner) {
  Process& hanging = owner.process();
  hanging.hang_disk();
  expect_service(world);
  hanging.kill();
}

void lose_commits(World& world, SimHost& owner) {
  owner.link.drops = is_step;
  expect_service(world);
  owner.link.drops = {};
}

void hang_all_caches(World& world, SimHost&) {
  const std::int64_t named_us = kNamedPerHostUs * std::ssize(world.hosts);
  for (const std::int64_t end_us = now_us() + named_us + 3 * kSecond; now_us() < end_us;
       sleep_us(100 * kMs)) {
    for (SimHost& host : world.hosts) host.process().hang_disk();
    if (now_us() - world.stage.acknowledged_us >= named_us && passes_status(world))
      violate("the application does not serve, but the status passes");
  }
  for (SimHost& host : world.hosts) host.process().kill();
}

constexpr auto kLastingFaults = std::to_array<Fault>({
    {"hanging cache", hang_cache},
    {"lost commits", lose_commits},
    {"all caches hang", hang_all_caches},
});

}  // namespace

std::span<const Fault> all_lasting_faults() {
  return kLastingFaults;
}

}  // namespace quorate::volume::simulation
