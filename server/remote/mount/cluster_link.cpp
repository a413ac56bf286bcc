#include "server/remote/mount/cluster_link.hpp"

#include <thread>
#include <utility>

#include "core/util/error_reason.hpp"
#include "server/remote/client/problem_particulars.hpp"

namespace quorate::mount {
namespace {

Error error_in(const FetchedResponse& response, const std::string& url) {
  const JsonTree problem = JsonTree::parse(response.body, nullptr, false);
  if (!problem.is_object() || !problem.value("detail", JsonTree()).is_string() ||
      !problem.value("code", JsonTree()).is_string()) {
    // A proxy may have passed the request on.
    return {.code = response.status / 100 == 5 ? ErrorCode::node_unavailable : ErrorCode::io_error,
            .message = url + " responded with status " + std::to_string(response.status) + ".",
            .outcome = Outcome::unknown};
  }
  const bool is_unapplied = problem.value("outcome", JsonTree()) == "not_applied";
  const bool is_busy = response.status == 429 || response.status == 503;
  Error error{.code = code_of(problem, response.status),
              .message = problem["detail"].get<std::string>(),
              .outcome = is_unapplied ? Outcome::not_applied : Outcome::unknown};
  if (is_busy && !is_retryable(error.code)) error.code = ErrorCode::overloaded;
  copy_particulars(problem, error);
  return error;
}

}  // namespace

bool may_pass(const Error& error) {
  return is_retryable(error.code) && error.code != ErrorCode::disk_full &&
         error.reason != ErrorReason::cancelled;
}

Result<std::string> ClusterLink::try_node(std::size_t node, const LinkRequest& request) const {
  const std::string& url = urls_.at(node % urls_.size());
  FetchRequest sent{.url = url + request.path,
                    .method = request.method,
                    // Otherwise, curl waits for 100 Continue before it sends a large body.
                    .headers = {"Expect:"},
                    .body = request.body,
                    .authorities = options_.authorities,
                    .time = request.time,
                    .is_repeatable = true,
                    .is_cancelled = &is_cancelled_};
  if (!options_.authorization.empty())
    sent.headers.push_back("Authorization: " + options_.authorization);
  if (!request.body.empty()) {
    sent.headers.emplace_back(request.is_json ? "Content-Type: application/json"
                                              : "Content-Type: application/octet-stream");
  }
  Result<FetchedResponse> response = fetch_(sent);
  if (response && response->status / 100 == 2) return std::move(response->body);
  if (response) return fail(error_in(*response, url));
  if (is_cancelled_) {
    return fail({.code = ErrorCode::shutting_down,
                 .message = "The mount is stopping.",
                 .outcome = Outcome::unknown,
                 .reason = ErrorReason::cancelled});
  }
  return fail(ErrorCode::node_unavailable,
              "Cannot talk to " + url + ": " + response.error().message + ".", Outcome::unknown);
}

Result<std::string> ClusterLink::try_once(const LinkRequest& request) {
  const std::size_t node = preferred_;
  Result<std::string> response = try_node(node, request);
  // A request that has only waited for the write lock says nothing against its node.
  if (!response && may_pass(response.error()) &&
      response.error().code != ErrorCode::deadline_exceeded)
    turn_from(node);
  return response;
}

Result<std::string> ClusterLink::send(const LinkRequest& request, Clock::time_point deadline) {
  while (true) {
    Result<std::string> response = try_once(request);
    if (response || !may_pass(response.error()) || Clock::now() >= deadline) return response;
    std::this_thread::sleep_for(kRetryPause);
  }
}

}  // namespace quorate::mount
