#include "tests/volume/sim/trial.hpp"

#include <algorithm>

#include "tests/volume/sim/faults.hpp"
#include "tests/volume/sim/lasting_faults.hpp"

namespace quorate::volume::simulation {
namespace {

constexpr std::int64_t kFaultTimeUs = 10 * kSecond;

void set_up(World& world) {
  if (world.stage.plan.tombstones_expire) kept_versions() = random().between(5, 50);
  world.cluster.create_database(kSizeLimitBytes);
  const auto create = [&] {
    return world.operator_link.volume.try_step({CreateStep{}}).has_value();
  };
  if (!poll_until(create, 10 * kSecond)) violate("the volume cannot be created");
  for (std::size_t number = 1; number <= world.stage.plan.hosts; ++number)
    world.hosts.emplace_back(world.cluster, world.stage,
                             world.directory / ("host" + std::to_string(number)));
  world.wait_for_owner();
}

// Returns their number.
std::uint64_t cause_faults(World& world) {
  std::uint64_t count = 0;
  for (const std::int64_t end_us = now_us() + kFaultTimeUs; now_us() < end_us; ++count) {
    if (random().chance(600)) poll_until([&] { return world.owner() != nullptr; }, 6 * kSecond);
    sleep_us(random().between(0, random().chance(300) ? 20 * kMs : kSecond));
    const std::string_view name = pick(world.stage.plan.faults);
    SimHost* const owner = world.owner();
    SimHost& host = owner != nullptr && random().chance(500) ? *owner : pick(world.hosts);
    trace(std::string(name) + " (" + host.name() + ")");
    std::ranges::find(all_faults(), name, &Fault::name)->cause(world, host);
  }
  return count;
}

void calm_down(World& world) {
  trace("all is calm");
  world.cluster.network().calm(500);
  world.stage.plan.is_mild = false;
}

void cause_lasting_fault(World& world) {
  // Longer than the earlier faults can go on.
  constexpr std::int64_t kSettlingUs = 12 * kSecond;
  Plan& plan = world.stage.plan;
  plan.actions = {"fsync"};
  sleep_us(kSettlingUs);
  SimHost& owner = world.wait_for_owner();
  trace(std::string(plan.lasting_fault) + " (" + owner.name() + ")");
  std::ranges::find(all_lasting_faults(), plan.lasting_fault, &Fault::name)->cause(world, owner);
}

// Each new life checks what it finds: first on a standby's cache, and then on an empty one.
void check_copies(World& world) {
  world.wait_for_owner().process().kill();
  world.wait_for_owner();
  for (SimHost& host : world.hosts) host.kill_and_wipe();
  world.wait_for_owner();
  for (SimHost& host : world.hosts) host.process().pause(2 * kRecoveryUs);
  if (!poll_until([&] { return world.cluster.is_whole(); }, kRecoveryUs))
    violate("no progress: the cluster does not recover");
  world.cluster.check_replicas_are_equal();
}

}  // namespace

mount_sim::SeedCounts run_trial(std::uint64_t seed, const std::filesystem::path& directory,
                                bool is_verbose) {
  mount_sim::begin_simulation(seed, is_verbose);
  // The threads of both never end.
  static Process* const director = new Process();
  static World* world = nullptr;
  std::optional<mount_sim::SeedCounts> counts;
  director->spawn([&] {
    world = new World(seed, directory);
    set_up(*world);
    const std::uint64_t faults = cause_faults(*world);
    calm_down(*world);
    if (!world->stage.plan.lasting_fault.empty()) cause_lasting_fault(*world);
    check_copies(*world);
    const History& history = world->stage.history;
    counts = mount_sim::SeedCounts{mount_sim::scheduler().events_run(),
                                   faults,
                                   history.count_calls(false),
                                   history.count_calls(true),
                                   history.lives() - 1,
                                   world->restores};
  });
  while (!counts && mount_sim::scheduler().step()) {
    if (world != nullptr) world->cluster.run_handlers();
  }
  return counts.value();
}

}  // namespace quorate::volume::simulation
