#include "tests/volume/sim/sim_host.hpp"

#include <algorithm>
#include <utility>

#include "clients/volume/host/owner_watch.hpp"
#include "clients/volume/host/ownership.hpp"
#include "clients/volume/host/standby.hpp"
#include "clients/volume/link/live_hosts.hpp"

namespace quorate::volume::simulation {

SimHost::SimHost(mount_sim::SimCluster& cluster, Stage& stage,
                 const std::filesystem::path& cache_path)
    : cache{.path = cache_path, .lock = {}}, cluster_(cluster), stage_(stage) {
  start();
  Process::current().spawn([this] {
    while (true) {
      sleep_us(random().between(0, kSecond));
      if (!process().is_alive()) start();
    }
  });
}

void SimHost::kill_and_wipe() {
  process().kill();
  std::filesystem::remove_all(cache.files());
}

void SimHost::start() {
  std::filesystem::create_directories(cache.files());
  has_damaged_cache = false;
  applications_.emplace_back(stage_, name());
  processes_.emplace_back().spawn([this] { stand_by_and_own(); });
}

void SimHost::stand_by_and_own() {
  const StandbyOptions options{.yields = std::exchange(has_moved_, false)};
  SimLink way(cluster_, link);
  fuse::MountLease lease(way.client, fuse::Millis(fuse::kShortestLeaseMs));
  const HostParts parts{.link = way.volume, .lease = lease, .application = application()};
  const std::unique_ptr<Follower> follower = create_follower(cache, way.volume);
  Standby standby(parts, *follower, options);
  OwnerWatch watch(lease, application().rounds(),
                   {.steps = way.volume.stuck_steps(), .stays_until = stays_stuck_until_}, [&] {
                     return find_successors(way.client, way.volume.address(), lease.owner().mount)
                         .transform([](const auto& found) { return found.has_ready; });
                   });
  std::optional<Ownership> ownership;
  const auto describe = [&] {
    const fuse::Millis lag =
        ownership ? std::max(watch.stalled_for(), ownership->waiting_for()) : standby.lag();
    return MountReport{.mode = ownership ? "exclusive" : "standby",
                       .lag_ms = static_cast<std::uint32_t>(lag.count()),
                       .volume = mount_sim::kDatabaseId};
  };
  while (!lease.start(describe)) sleep_us(100 * kMs);
  const Result<bool> owns = standby.wait_for_volume();
  if (!owns) violate("a standby fails: " + owns.error().message);

  if (*owns) {
    ownership.emplace(parts, follower->into_tree({.local_patterns = {"*.tmp"}}));
    watch.follow(ownership->tree());
    const Result<OwnershipEnd> end = ownership->run();
    stays_stuck_until_ = watch.stays_stuck_until();
    trace(name() + ": The ownership ends. " + (end ? "" : end.error().message));
    if (stage_.plan.is_mild) violate("an ownership ends without a reason");
    // Damage may hit an unsent block, and an orderly end does not wait for ever.
    if (!end && !has_damaged_cache && !application().is_terminated())
      violate("an owner fails: " + end.error().message);
    if (end && end->kind != OwnershipEnd::Kind::lost) application().note_orderly_end();
    has_moved_ = end && end->kind == OwnershipEnd::Kind::moved;
  }
  lease.leave();
  // As in the real process, nothing is destroyed.
  process().kill();
  sleep_us(0);
}

}  // namespace quorate::volume::simulation
