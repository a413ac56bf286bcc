#include "clients/volume/cli/running_owner.hpp"

#include "clients/fuse/kernel_mounts.hpp"
#include "clients/fuse/mount_lease.hpp"
#include "clients/fuse/mount_point.hpp"
#include "core/util/waiting.hpp"

namespace quorate::volume {

Result<LiveHosts> find_live_hosts(VolumeCall& call) {
  const Result<JsonTree> described =
      call.server.send("GET", "/db/" + url_encoded(call.name) + "/v1/volume");
  if (!described) return fail(described);
  return live_hosts_in(*described);
}

bool await_running_owner(VolumeCall& call) {
  constexpr std::chrono::seconds kOwnerPatience{30};
  constexpr std::chrono::milliseconds kOwnerPollPause{50};
  const auto is_ready = [&] {
    const std::optional<LiveHost> owner = find_live_hosts(call).value_or(LiveHosts()).owner;
    return owner &&
           (owner->host != mount::host_name() || (mount::is_quorate_mount(owner->directory) &&
                                                  !mount::has_dead_mount(owner->directory)));
  };
  return poll_until(SteadyTime::clock::now() + kOwnerPatience, kOwnerPollPause,
                    [&] { return call.server.is_cancelled || is_ready(); });
}

}  // namespace quorate::volume
