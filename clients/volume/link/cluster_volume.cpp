#include "clients/volume/link/cluster_volume.hpp"

#include "base/util/backoff.hpp"
#include "base/util/error_reason.hpp"
#include "base/util/waiting.hpp"
#include "clients/cpp/database_list.hpp"
#include "clients/cpp/known_members.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate::volume {
namespace {

Result<VolumeAddress> volume_address_in(const Result<std::string>& response) {
  if (!response) return fail(response);
  const Result<ListedDatabase> listed =
      described_database(JsonTree::parse(*response, nullptr, false));
  if (!listed) return fail(listed);
  const std::optional<DatabaseId> id = parse_database_id(listed->id);
  if (!id) return fail(ErrorCode::io_error, "The response has no id of a database.");
  return VolumeAddress{.name = listed->name, .id = *id};
}

Result<VolumeAddress> find_volume_address(const ClusterClient& cluster, const std::string& name,
                                          SteadyTime deadline) {
  return volume_address_in(cluster.send(
      {.method = "GET", .path = path_of_database(name), .resending = Resending::safe}, deadline));
}

Result<VolumeAddress> create_volume_address(const ClusterClient& cluster, const std::string& name,
                                            SteadyTime deadline) {
  Result<VolumeAddress> created = volume_address_in(cluster.send(
      {.method = "PUT", .path = path_of_database(name), .body = "{}", .resending = Resending::safe},
      deadline));
  if (created) return created;
  if (created.error().reason == ErrorReason::database_exists)
    return find_volume_address(cluster, name, deadline);
  if (created.error().code != ErrorCode::not_permitted) return created;
  return fail(ErrorCode::not_permitted,
              "This login has no access to a volume " + name +
                  ", and may not create one. An admin can run `quorate db create " + name +
                  "`, and make you its admin.");
}

// `attempt` returns a reply or an outcome.
Result<FoundVolume> reach_volume(const VolumeAddress& address, SteadyTime deadline, auto attempt) {
  constexpr std::chrono::milliseconds kPause{100};
  const auto response =
      retry_until(deadline, kPause, attempt, [](const Error& error) { return !is_final(error); });
  if (!response) return fail(response);
  return FoundVolume{.address = address, .state = response->state};
}

}  // namespace

Result<FoundVolume> find_volume(const ClusterClient& cluster, const std::string& name,
                                SteadyTime deadline) {
  const Result<VolumeAddress> address = find_volume_address(cluster, name, deadline);
  if (!address) return fail(address);
  ClusterVolume link(cluster, *address);
  return reach_volume(*address, deadline, [&] { return link.try_query({StateQuery{}}); });
}

Result<FoundVolume> find_or_create_volume(const ClusterClient& cluster, const std::string& name,
                                          CreateStep creation, SteadyTime deadline) {
  Result<VolumeAddress> address = find_volume_address(cluster, name, deadline);
  if (!address && address.error().reason == ErrorReason::unknown_database)
    address = create_volume_address(cluster, name, deadline);
  if (!address) return fail(address);
  ClusterVolume link(cluster, *address);
  return reach_volume(*address, deadline, [&] { return link.try_step({creation}); });
}

std::string ask_cluster_id(const ClusterClient& cluster) {
  constexpr std::chrono::seconds kIdentityTime{5};
  const Result<std::string> response =
      cluster.send({.method = "GET", .path = kIdentityPath, .resending = Resending::safe},
                   std::chrono::steady_clock::now() + kIdentityTime);
  return json_text(JsonTree::parse(response.value_or(""), nullptr, false), "cluster_id");
}

Result<std::string> ClusterVolume::post(std::string_view route, std::string body,
                                        std::atomic<unsigned>& failures, StuckSteps* stuck) const {
  // A first attempt is short, so that a leader that is cut off costs little.
  constexpr Backoff<> kTimes{.first = std::chrono::seconds(2), .longest = std::chrono::seconds(16)};
  constexpr std::size_t kBytesPerMs = 1'000;
  // The node's own response to a timeout should arrive first.
  constexpr std::chrono::milliseconds kResponseTime{500};
  // Attempts that overlap count as one.
  const unsigned attempt = failures + 1;
  const auto time =
      kTimes.after_failures(attempt) + std::chrono::milliseconds(body.size() / kBytesPerMs);
  const auto began = std::chrono::steady_clock::now();
  const std::size_t bytes = body.size();
  SteadyTime moved_at = began;
  Result<std::string> response =
      cluster_.try_for_body({.path = "/db/" + url_encoded(address_.name) + std::string(route) +
                                     "?id=" + database_id_text(address_.id) +
                                     "&timeout_ms=" + std::to_string(time.count()),
                             .body = std::move(body),
                             .content_type = "application/octet-stream",
                             // Otherwise, curl waits for 100 Continue before it sends a large body.
                             .headers = {"Expect:"},
                             .resending = Resending::safe,
                             .time = time + kResponseTime,
                             .on_progress = [&moved_at](SteadyTime at) { moved_at = at; }});
  const auto ended = std::chrono::steady_clock::now();
  if (stuck != nullptr) {
    // The kernel takes the first bytes at once, whatever becomes of them.
    if (response || moved_at >= began + time / 2) {
      stuck->note_progress(bytes);
    } else if (ended >= began + time + kResponseTime / 2) {
      stuck->note_stuck(bytes, began, ended);
    }
  }
  if (response) {
    failures = 0;
    return response;
  }
  if (ended - began > time / 2) failures = attempt;
  Error& error = response.error();
  if (error.reason == ErrorReason::unknown_database) {
    error.message =
        "The volume " + address_.name + " has been deleted, or this login has lost access to it.";
  }
  return response;
}

Result<VolumeReply> ClusterVolume::try_query(const VolumeQuery& query) {
  const Result<std::string> reply =
      post("/v1/volume/query", encode(query), failed_queries_, nullptr);
  return reply ? decode_volume_reply(*reply) : fail(reply);
}

Result<StepOutcome> ClusterVolume::try_step(const VolumeStep& step) {
  const Result<std::string> outcome =
      post("/v1/volume", encode(step), failed_steps_, &stuck_steps_);
  return outcome ? decode_step_outcome(*outcome) : fail(outcome);
}

}  // namespace quorate::volume
