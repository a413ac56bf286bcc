// `quorate volume restore`. A node does the work: see server/volumes/volume_restore.hpp.
#include <unistd.h>

#include <iostream>
#include <utility>

#include "clients/cli/commands/database_requests.hpp"
#include "clients/volume/cli/running_owner.hpp"
#include "clients/volume/cli/volume_call.hpp"

namespace quorate::volume {

Result<void> confirm_restore(const VolumeCall& call, const std::string& subject,
                             const std::string& effect) {
  if (call.is_confirmed) return {};
  if (::isatty(STDIN_FILENO) == 0)
    return fail(ErrorCode::precondition_failed,
                "There is no terminal to ask at. Add --yes to restore " + subject + ".");
  if (confirm_by_name(effect, call.name)) return {};
  return fail(ErrorCode::precondition_failed, "Nothing was restored.");
}

Result<void> restore_volume(VolumeCall& call) {
  const std::string effect = "This restarts the application with the files of " + call.at +
                             ", and keeps a fork of the volume " + call.name + " as it is now.";
  if (auto confirmed = confirm_restore(call, call.name, effect); !confirmed) return confirmed;
  // A read is retried on all nodes, and so finds one that serves.
  const bool was_running = find_live_hosts(call).value_or(LiveHosts()).owner.has_value();
  std::cout << "restoring " << call.name << "; an interruption does not cancel that" << std::endl;
  const auto usual_time = std::exchange(call.server.options.time, kCopyPatience);
  const Result<JsonTree> restored =
      call.server.send("POST", "/v1/volumes/" + url_encoded(call.name) + "/restore",
                       {{"at", point_in_time(call.at)}});
  call.server.options.time = usual_time;
  if (!restored) return fail(restored);
  const std::string fork = restored->value("fork", "");
  if (fork.empty()) return fail(ErrorCode::io_error, call.server.url() + " is no Quorate server.");
  std::cout << "kept the present as the volume " << fork << "\nrestored " << call.name << " to "
            << call.at << "\n";
  if (was_running && !await_running_owner(call))
    std::cerr << "The volume may not be mounted again yet. See the hosts' logs.\n";
  return {};
}

}  // namespace quorate::volume
