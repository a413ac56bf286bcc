#include "tests/volume/sim/faults.hpp"

#include <fstream>
#include <utility>

#include "tests/mount/sim/cluster_faults.hpp"

namespace quorate::volume::simulation {
namespace {

using mount_sim::some_time_us;

template <mount_sim::ClusterFault Cause>
void on_cluster(World& world, SimHost& host) {
  Cause(world.cluster, host.link);
}

// Mostly strikes right after an acknowledgement.
void aim(World& world, const std::function<void()>& strike) {
  std::function<void()>& pending = world.stage.at_acknowledgement;
  pending = strike;
  if (random().chance(800)) poll_until([&] { return !pending; }, kSecond);
  if (pending) std::exchange(pending, {})();
}

void kill_host(World& world, SimHost& host) {
  aim(world, [&] { random().chance(200) ? host.kill_and_wipe() : host.process().kill(); });
}

void kill_all_hosts(World& world, SimHost&) {
  aim(world, [&] {
    for (SimHost& host : world.hosts) host.process().kill();
  });
}

void pause_host(World& world, SimHost& host) {
  aim(world, [&] { host.process().pause(some_time_us()); });
}

bool any_request(const FetchRequest&) {
  return true;
}

void isolate_host(World&, SimHost& host) {
  host.link.refuses = any_request;
  sleep_us(random().between(kSecond, 5 * kSecond));
  host.link.refuses = {};
}

// Too briefly for a lease to end.
void lose_responses(World& world, SimHost& host) {
  aim(world, [&] { host.link.loses_responses_us = now_us() + 10 * kMs; });
  sleep_us(3 * kSecond);
}

void repeat_requests(World&, SimHost& host) {
  host.link.repeats_requests_us = now_us() + some_time_us();
}

void cause_outage(World& world, SimHost&) {
  const std::int64_t time_us = random().between(kSecond, 10 * kSecond);
  const auto strike =
      random().chance(500) ? &mount_sim::SimCluster::kill : &mount_sim::SimCluster::pause;
  for (const std::string& name : world.cluster.names()) (world.cluster.*strike)(name, time_us);
  sleep_us(time_us);
}

bool is_takeover(const FetchRequest& request) {
  if (!is_step(request)) return false;
  const VolumeStep step = decode_volume_step(request.body).value();
  const auto* const take = std::get_if<TakeStep>(&step.action);
  return take != nullptr && !take->is_probe;
}

// The owner is back for a moment while a node is in the middle of a takeover.
void stall_takeover(World& world, SimHost&) {
  SimHost& owner = world.wait_for_owner();
  const auto advance = [&world](std::int64_t waits) {
    for (; waits > 0; --waits, sleep_us(20 * kMs)) world.cluster.run_stalled_handlers();
  };
  bool has_begun = false;
  for (SimHost& host : world.hosts) {
    host.link.stalls = [&has_begun](const FetchRequest& request) {
      has_begun |= is_takeover(request);
      return is_takeover(request);
    };
  }
  owner.link.refuses = any_request;
  poll_until([&] { return has_begun; }, 4 * kSecond);
  // The handler reads the version, checks the lease, and writes.
  advance(random().chance(800) ? 2 : 1);
  owner.link.refuses = random().chance(500) ? is_step : nullptr;
  sleep_us(random().between(0, 1'500 * kMs));
  owner.link.refuses = any_request;
  for (SimHost& host : world.hosts) host.link.stalls = {};
  advance(40);
  owner.link.refuses = {};
}

void damage_cache(World&, SimHost& host) {
  std::error_code is_missing;
  const std::set<std::filesystem::path> paths(
      std::filesystem::directory_iterator(host.cache.files(), is_missing),
      std::filesystem::directory_iterator());
  if (paths.empty()) return;
  host.has_damaged_cache = true;
  const std::filesystem::path& path = pick(paths);
  const std::int64_t offset = random().between(0, static_cast<std::int64_t>(file_size(path)));
  if (random().chance(300)) return resize_file(path, offset);
  std::fstream(path, std::ios::in | std::ios::out).seekp(offset) << "damage";
}

void move_volume(World& world, SimHost&) {
  ClusterVolume& link = world.operator_link.volume;
  const Result<VolumeReply> reply = link.try_query({StateQuery{}});
  if (!reply || !link.try_step({MoveStep{.mount = reply->state.owner.mount}}))
    trace("the move may not have been requested");
}

// No host does this, since a new owner also changes the version.
void commit_as_stranger(World& world, SimHost&) {
  ClusterVolume& link = world.operator_link.volume;
  const Result<VolumeReply> reply = link.try_query({StateQuery{}});
  if (!reply) return;
  const Result<StepOutcome> outcome = link.try_step(
      {CommitStep{.epoch = reply->state.epoch, .mount = 2, .version = reply->state.version}});
  if (outcome && outcome->verdict == StepOutcome::Verdict::done) violate("a stranger commits");
}

void restore_backup(World& world, SimHost&) {
  History& history = world.stage.history;
  const std::filesystem::path file = world.directory / std::to_string(++world.restores);
  const Tick began = next_tick();
  world.cluster.back_up(file);
  history.expect_restore({.first = began, .last = next_tick()});
  if (random().chance(600)) sleep_us(random().between(0, 2 * kSecond));
  world.cluster.restore(file);
  if (!poll_until([&] { return !history.awaits_restore(); }, kRecoveryUs))
    violate("no progress: no command starts after a restore");
}

constexpr auto kFaults = std::to_array<Fault>({
    {"lost responses", lose_responses, Fault::Kind::mild},
    {"repeated requests", repeat_requests, Fault::Kind::mild},
    {"stranger", commit_as_stranger, Fault::Kind::mild},
    {"killed leader", on_cluster<mount_sim::kill_leader>, Fault::Kind::of_nodes},
    {"killed nodes", on_cluster<mount_sim::kill_nodes>, Fault::Kind::of_nodes},
    {"paused leader", on_cluster<mount_sim::pause_leader>, Fault::Kind::of_nodes},
    {"leader cut off", on_cluster<mount_sim::isolate_leader>, Fault::Kind::of_nodes},
    {"rough network", on_cluster<mount_sim::roughen_network>, Fault::Kind::of_nodes},
    {"outage", cause_outage, Fault::Kind::of_nodes},
    {"lost or late messages", on_cluster<mount_sim::cut_link>},
    {"host cut off", isolate_host},
    {"killed host", kill_host},
    {"all hosts killed", kill_all_hosts},
    {"paused host", pause_host},
    {"stopped host", [](World&, SimHost& host) { host.application().request_stop(); }},
    {"stalled takeover", stall_takeover},
    {"damaged cache", damage_cache},
    {"move", move_volume},
    {"restore", restore_backup},
});

}  // namespace

std::span<const Fault> all_faults() {
  return kFaults;
}

}  // namespace quorate::volume::simulation
