#include "clients/volume/cli/running_owner.hpp"

#include <linux/magic.h>
#include <sys/vfs.h>

#include <set>

#include "base/util/waiting.hpp"
#include "clients/fuse/kernel_mounts.hpp"
#include "clients/fuse/mount_lease.hpp"
#include "clients/fuse/mount_point.hpp"
#include "clients/volume/copy/originals.hpp"

namespace quorate::volume {
namespace {

// The host may have a mount namespace of its own, as in a unit with a sandbox.
bool is_mounted_anywhere(const std::filesystem::path& directory) {
  if (fuse::is_quorate_mount(directory)) return !fuse::has_dead_mount(directory);
  std::error_code ignored;
  std::set<std::filesystem::path> seen{std::filesystem::read_symlink("/proc/self/ns/mnt", ignored)};
  for (const std::string& name : names_in("/proc").value_or(std::vector<std::string>())) {
    const std::filesystem::path process = "/proc/" + name;
    if (!seen.insert(read_symlink(process / "ns/mnt", ignored)).second) continue;
    // A dead mount fails.
    struct statfs system = {};
    if (::statfs((process / "root" / directory.relative_path()).c_str(), &system) == 0 &&
        system.f_type == FUSE_SUPER_MAGIC)
      return true;
  }
  return false;
}

}  // namespace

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
    return owner && (owner->host != fuse::host_name() || is_mounted_anywhere(owner->directory));
  };
  return poll_until(SteadyTime::clock::now() + kOwnerPatience, kOwnerPollPause,
                    [&] { return call.server.is_cancelled || is_ready(); });
}

}  // namespace quorate::volume
