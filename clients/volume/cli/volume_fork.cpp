#include "clients/volume/cli/volume_fork.hpp"

#include "clients/cli/commands/database_requests.hpp"
#include "clients/cpp/client_command.hpp"
#include "clients/cpp/database_list.hpp"
#include "clients/volume/copy/patient_link.hpp"
#include "protocol/volumes/fork_name.hpp"

namespace quorate::volume {

VolumeFork::VolumeFork(const ApiClient& server, const std::string& volume)
    : volume_(volume), name_(new_fork_name(volume, "temporary")) {
  server_.continue_from(server);
}

VolumeFork::~VolumeFork() {
  if (!must_delete_) return;
  constexpr std::chrono::milliseconds kDeletionPause{200};
  const Result<JsonTree> deleted = retry_until(
      end_of_patience(), kDeletionPause,
      [&] { return server_.send("DELETE", path_of_database(name_)); },
      [](const Error& error) { return is_server_failure(error.code); });
  if (!deleted && deleted.error().code != ErrorCode::not_found)
    report_failure(deleted.error().message + " A fork may be left: quorate db delete " + name_);
}

Result<FoundVolume> VolumeFork::create(const std::string& at) {
  // A read is retried on all nodes, and so finds one that serves.
  if (auto found = server_.send("GET", "/v1/databases?limit=1"); !found) return fail(found);
  const JsonTree body{{"from", volume_}, {"at", point_in_time(at)}};
  const auto usual_time = std::exchange(server_.options.time, kCopyPatience);
  const Result<JsonTree> created = server_.send("PUT", path_of_database(name_), body);
  server_.options.time = usual_time;
  must_delete_ = created || created.error().outcome != Outcome::not_applied;
  if (!created) return fail(created);
  Result<FoundVolume> found = find_volume(server_.cluster(), name_, end_of_patience());
  if (!found && found.error().reason == ErrorReason::not_a_volume)
    found.error().message = "At " + at + ", the database " + volume_ + " was not a volume.";
  return found;
}

}  // namespace quorate::volume
