// `quorate volume leave`. Each step can be repeated, so an interrupted command is simply run again.
#include <iostream>

#include "clients/fuse/mount_lease.hpp"
#include "clients/fuse/mount_point.hpp"
#include "clients/volume/cli/running_owner.hpp"
#include "clients/volume/cli/volume_call.hpp"
#include "clients/volume/compose/project_release.hpp"
#include "clients/volume/copy/volume_export.hpp"
#include "clients/volume/host/directory_guard.hpp"
#include "clients/volume/host/path_checks.hpp"
#include "clients/volume/service/host_login.hpp"
#include "clients/volume/service/host_unit.hpp"

namespace quorate::volume {
namespace {

// Otherwise, the application would run twice, each time on files of its own.
Result<void> check_is_last_host(VolumeCall& call, bool has_own_host) {
  Result<LiveHosts> hosts = find_live_hosts(call);
  if (!hosts) return fail(hosts);
  if (hosts->owner) hosts->standbys.push_back(*hosts->owner);
  for (const LiveHost& host : hosts->standbys) {
    if (host.host == fuse::host_name() && std::exchange(has_own_host, false)) continue;
    return fail(ErrorCode::precondition_failed,
                "The volume still has a host on " + host.host +
                    ". Leave it there first, without --keep-files.");
  }
  return {};
}

Result<void> give_back_files(VolumeCall& call, const std::filesystem::path& directory) {
  const Result<FoundVolume> found =
      find_volume(call.server.cluster(), call.name, end_of_patience());
  if (!found) return fail(found);
  if (found->state.is_importing)
    return fail(ErrorCode::precondition_failed, "The volume's import is unfinished.");
  PatientLink link(call.server.cluster(), found->address);
  const Result<VolumeState> state =
      export_volume(link, PathChoice({}), directory, call.server.is_cancelled);
  if (!state) return fail(state);
  return {};
}

}  // namespace

Result<void> leave_volume(VolumeCall& call) {
  const auto refuse = [](std::string why) {
    return fail(ErrorCode::precondition_failed, std::move(why));
  };
  if (::geteuid() != 0) return refuse("Leaving a volume requires root. Use sudo.");
  const HostUnit unit(call.name);
  const std::optional<std::filesystem::path> installed = unit.installed_directory();
  if (installed && !is_same_place(call.path, *installed))
    return refuse("This machine hosts " + call.name + " on " + installed->string() + ".");
  if (!installed && ::access(call.path.c_str(), F_OK) != 0 && errno == ENOENT)
    return refuse("There is no directory " + call.path + ".");
  if (call.keeps_files) {
    if (auto last = check_is_last_host(call, installed.has_value()); !last) return last;
  }
  if (installed) {
    if (auto stopped = unit.stop(); !stopped) return stopped;
  }
  const Result<std::filesystem::path> directory =
      fuse::make_mount_point(installed.value_or(call.path));
  if (!directory)
    return refuse("A host still runs on " + call.path +
                  ". Stop it first, or name its volume if that is not " + call.name + ".");
  if (auto lifted = unguard_directory(*directory); !lifted) return lifted;
  if (call.keeps_files) {
    if (auto given = give_back_files(call, *directory); !given) return given;
  }
  if (installed) {
    if (auto removed = unit.remove(); !removed) return removed;
  }
  if (installed && !call.server.options.authorization.empty()) {
    if (auto revoked = revoke_host_logins(call.server, call.name); !revoked)
      std::cerr << "quorate: The host's token is still valid. " << revoked.error().message << "\n";
  }
  if (auto released = release_projects(*directory); !released) {
    return refuse(
        released.error().message +
        " Do not start the project yet. Mend that, and repeat this command without --keep-files.");
  }
  std::cout << directory->string() << " is an ordinary directory again"
            << (call.keeps_files ? ", with the files of the volume" : "") << ". The cluster keeps "
            << call.name << " until `quorate db delete`.\n";
  if (installed)
    std::cout << "This machine's copy stays in " << unit.usual_cache().string()
              << " until you delete it.\n";
  return {};
}

}  // namespace quorate::volume
