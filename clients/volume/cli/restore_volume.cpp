// `quorate volume restore`. It owns the volume from before the fork of the present until after the
// restore, so that no host can acknowledge a write which neither of them has.
//
// Nodes of 9703e153 lack the route of server/volumes/volume_restore.hpp, so it takes the steps
// itself.
#include <cstdlib>
#include <iostream>

#include "clients/cli/commands/database_requests.hpp"
#include "clients/cli/terminal/progress.hpp"
#include "clients/cpp/database_export.hpp"
#include "clients/volume/cli/interruption.hpp"
#include "clients/volume/cli/running_owner.hpp"
#include "clients/volume/cli/volume_call.hpp"
#include "clients/volume/cli/volume_fork.hpp"
#include "clients/volume/copy/volume_hold.hpp"
#include "common/volumes/fork_name.hpp"
#include "common/volumes/restore_report.hpp"
#include "core/storage/file.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::minutes kRestoreTakePatience{5};
// Shorter than the standbys' pause, since they compete for the volume.
constexpr std::chrono::milliseconds kRestoreTakePause{5};

// Returns the volume's database as it was, in a file without a name.
Result<File> download_past(VolumeCall& call) {
  VolumeFork fork(call.server, call.name, "temporary");
  const Result<FoundVolume> past = fork.create(call.at);
  if (!past) return fail(past);
  if (past->state.is_importing)
    return fail(ErrorCode::precondition_failed, "The volume's import was not complete then.");
  std::error_code error;
  std::string directory = std::filesystem::temp_directory_path(error) / "quorate-restore-XXXXXX";
  if (error || ::mkdtemp(directory.data()) == nullptr)
    return file_error("create a temporary directory", directory);
  const std::string path = directory + "/volume";
  Progress progress("fetch", past->state.bytes);
  call.server.options.database = fork.name();
  Result<std::uint64_t> saved =
      export_database(call.server, path, [&](std::uint64_t bytes) { progress.show(bytes); });
  call.server.options.database.clear();
  File file(path, O_RDONLY);
  if (saved && !file.is_open()) saved = file_error("open", path);
  std::filesystem::remove_all(directory, error);
  if (!saved) return fail(saved);
  return file;
}

// Asks each owner to leave, as in a planned switch. A standby may be faster, and is asked next.
Result<VolumeState> take_from_hosts(VolumeHold& hold, PatientLink& link, const VolumeCall& call) {
  Result<VolumeState> state;
  poll_until(SteadyTime::clock::now() + kRestoreTakePatience, kRestoreTakePause, [&] {
    state = hold.try_take();
    if (!state || hold.owns(*state) || call.server.is_cancelled) return true;
    if (state->owner.mount == 0 || state->is_move_requested) return false;
    if (auto asked = link.step({MoveStep{.mount = state->owner.mount}}); !asked)
      state = fail(asked);
    return !state;
  });
  if (!state || hold.owns(*state)) return state;
  return fail(ErrorCode::precondition_failed,
              "The owner has not left the volume. Nothing was restored.");
}

Result<void> replace_present(VolumeCall& call, const FoundVolume& volume, const File& past) {
  // An interruption must end neither the lease nor the upload.
  ApiClient steady;
  steady.continue_from(call.server);
  VolumeFork present(steady, call.name, kBeforeRestore);
  VolumeHold hold(steady.cluster(), volume.address, fuse::Millis(kLongestLeaseMs));
  if (auto started = hold.start(kRestoreDirectory); !started) return started;
  PatientLink link(call.server.cluster(), volume.address);
  const Result<VolumeState> taken = take_from_hosts(hold, link, call);
  if (!taken) return fail(taken);
  if (auto forked = present.create({}); !forked) return fail(forked);
  // After a commit, no takeover is under way.
  const Result<StepOutcome> confirmed =
      link.step({CommitStep{.epoch = taken->epoch, .mount = hold.id(), .version = taken->version}});
  if (!confirmed) return fail(confirmed);
  if (confirmed->verdict != StepOutcome::Verdict::done)
    return fail(ErrorCode::precondition_failed, "A host took the volume. Nothing was restored.");
  steady.options.database = call.name;
  steady.options.time = kCopyPatience;
  const Result<JsonTree> restored =
      steady.send_file("/v1/restore", "/proc/self/fd/" + std::to_string(past.descriptor()));
  if (!restored && restored.error().outcome == Outcome::not_applied) return fail(restored);
  present.keep();
  std::cout << "kept the present as the volume " << present.name() << "\n";
  if (!restored) {
    // The restore may still take effect, so the hosts wait for the lease.
    hold.abandon();
    return fail(restored);
  }
  std::cout << "restored " << call.name << " to " << call.at << "\n";
  const Result<VolumeState> after = PatientLink(steady.cluster(), volume.address).state();
  if (!after) return fail(after);
  if (hold.owns(*after)) return {};
  return fail(ErrorCode::precondition_failed,
              "A host took the volume during the restore. The fork may lack its writes, which the "
              "continuous backup has.");
}

}  // namespace

Result<void> restore_volume(VolumeCall& call, const FoundVolume& volume) {
  const auto refuse = [](std::string why) {
    return fail(ErrorCode::precondition_failed, std::move(why));
  };
  if (volume.state.is_importing) return refuse("The volume " + call.name + " is being imported.");
  if (!call.is_confirmed && ::isatty(STDIN_FILENO) == 0)
    return refuse("There is no terminal to ask at. Add --yes to restore " + call.name + ".");
  const std::string effect = "This restarts the application with the files of " + call.at +
                             ", and keeps a fork of the volume " + call.name + " as it is now.";
  if (!call.is_confirmed && !confirm_by_name(effect, call.name))
    return refuse("Nothing was restored.");
  const Interruption interruption(call.server.is_cancelled);
  const Result<File> past = download_past(call);
  if (!past) return fail(past);
  const bool was_running = find_live_hosts(call).value_or(LiveHosts()).owner.has_value();
  if (auto replaced = replace_present(call, volume, *past); !replaced) return replaced;
  if (was_running && !await_running_owner(call))
    std::cerr << "The volume may not be mounted again yet. See the hosts' logs.\n";
  return {};
}

}  // namespace quorate::volume
