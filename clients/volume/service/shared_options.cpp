#include "clients/volume/service/shared_options.hpp"

#include "base/util/error_reason.hpp"
#include "clients/fuse/mount_lease.hpp"
#include "clients/volume/link/live_hosts.hpp"

namespace quorate::volume {
namespace {

Result<JsonTree> describe_with_options(ApiClient& server, const std::string& volume) {
  return server.send("GET", "/db/" + url_encoded(volume) + "/v1/volume");
}

}  // namespace

Result<StoredOptions> fetch_stored_options(ApiClient& server, const std::string& volume) {
  const Result<JsonTree> described = describe_with_options(server, volume);
  const ErrorReason reason = described ? ErrorReason::none : described.error().reason;
  if (!described && reason != ErrorReason::unknown_database && reason != ErrorReason::not_a_volume)
    return fail(described);
  StoredOptions stored = StoredOptions::of_volume(described.value_or(JsonTree()));
  if (!stored.arguments.empty()) return stored;
  return fail(ErrorCode::not_found,
              described ? "The cluster has no options for the volume " + volume +
                              ". Name DIR and the options, or first repeat `quorate run --service` "
                              "with them on another host."
                        : "There is no volume " + volume + ". First run `quorate run " + volume +
                              " DIR ... --service` on the machine that has the files.");
}

std::string share_options(ApiClient& server, const std::string& volume, const StoredOptions& own) {
  const JsonTree described = describe_with_options(server, volume).value_or(JsonTree());
  const StoredOptions stored = StoredOptions::of_volume(described);
  if (stored == own) return {};
  if (const std::optional<LiveHost> owner = live_hosts_in(described).owner;
      owner && owner->host != fuse::host_name() && !stored.arguments.empty()) {
    const std::string difference = stored.difference_from(own.essentials, volume);
    if (difference.empty()) return {};
    return "It is not ready. " + difference +
           " To change the options of all hosts, begin on the owner, " + owner->host + ".";
  }
  const Result<JsonTree> put =
      server.send("PUT", "/v1/volumes/" + url_encoded(volume) + "/options", own.to_json());
  if (!put)
    return "The cluster has not stored these options, so repeat them on each host. " +
           put.error().message;
  return "On each other host, run:\n  sudo quorate run " + volume + " --service";
}

}  // namespace quorate::volume
