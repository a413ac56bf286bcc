#include "clients/cpp/cluster_client.hpp"

#include <algorithm>
#include <array>

#include "base/util/error_reason.hpp"
#include "clients/cpp/host_addresses.hpp"
#include "clients/cpp/problem_particulars.hpp"
#include "clients/cpp/silence_watch.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kResendPause{25};
constexpr std::chrono::seconds kMemberWatchPause{2};
// For a request that no other node can take over. A node that has only stalled may still finish it.
constexpr std::chrono::milliseconds kFinalSilenceTime{30'000};

NodeRequest identity_request() {
  return {.method = "GET", .path = kIdentityPath, .resending = Resending::safe};
}

bool leaves_database_open(std::string_view path) {
  return !path.starts_with("/db/") && !is_route_of_cluster(path);
}

Error error_in(const FetchedResponse& response, const std::string& url) {
  const JsonTree problem = JsonTree::parse(response.body, nullptr, false);
  if (!json_field(problem, "detail").is_string() || !json_field(problem, "code").is_string()) {
    // A proxy may have passed the request on.
    return {.code = response.status / 100 == 5 ? ErrorCode::node_unavailable : ErrorCode::io_error,
            .message = url + " responded with status " + std::to_string(response.status) + ".",
            .outcome = Outcome::unknown};
  }
  const bool is_unapplied = problem.value("outcome", JsonTree()) == "not_applied";
  // A client that was paused in the middle of a request gets 408.
  const bool is_busy = response.status == 408 || response.status == 429 || response.status == 503;
  Error error{.code = code_of(problem, response.status),
              .message = problem["detail"].get<std::string>(),
              .outcome = is_unapplied ? Outcome::not_applied : Outcome::unknown};
  if (is_busy && !is_retryable(error.code)) error.code = ErrorCode::overloaded;
  copy_particulars(problem, error);
  return error;
}

Result<std::string> body_of_success(NodeReply reply) {
  if (reply.response && reply.response->status / 100 == 2) return std::move(reply.response->body);
  if (reply.response) return fail(error_in(*reply.response, reply.url));
  Error& error = reply.response.error();
  const bool is_cancelled = error.reason == ErrorReason::cancelled;
  error.code = is_cancelled ? ErrorCode::shutting_down : ErrorCode::node_unavailable;
  return fail(std::move(error));
}

bool speaks_against_node(const NodeReply& reply, const NodeRequest& request) {
  if (!reply.response) return reply.response.error().reason != ErrorReason::cancelled;
  // An endless stream has ended.
  if (reply.response->status / 100 == 2) return request.resending == Resending::resumable;
  const Error error = error_in(*reply.response, reply.url);
  return may_pass(error) &&
         !(request.waits_for_write_lock && error.code == ErrorCode::deadline_exceeded);
}

}  // namespace

bool may_pass(const Error& error) {
  return is_retryable(error.code) && error.code != ErrorCode::disk_full &&
         error.reason != ErrorReason::cancelled;
}

bool is_route_of_cluster(std::string_view path) {
  constexpr std::array kRoots{"/v1/cluster", "/v1/databases", "/v1/mounts", "/v1/settings",
                              "/v1/tokens",  "/v1/users",     "/v1/volumes"};
  return std::ranges::any_of(kRoots, [path](const char* root) { return path.starts_with(root); });
}

FetchRequest ClusterClient::to_fetch(const std::string& url, const NodeRequest& request) const {
  const bool needs_name = leaves_database_open(request.path) && !nodes_->members().is_given(url);
  FetchRequest sent{.url = (needs_name ? "/db/main" : "") + request.path,
                    .method = request.method,
                    .headers = request.headers,
                    .body = request.body,
                    .time = request.time,
                    .silence = request.silence,
                    .is_repeatable = request.resending != Resending::never && !request.give_body,
                    .give_body = request.give_body};
  if (!authorization_.empty() && request.path != kIdentityPath)
    sent.headers.push_back("Authorization: " + authorization_);
  if (!request.body.empty() || request.give_body)
    sent.headers.push_back("Content-Type: " + request.content_type);
  return sent;
}

NodeReply ClusterClient::try_node(const std::string& url, const NodeRequest& request,
                                  const std::vector<std::string>& candidates) const {
  FetchRequest sent = to_fetch(url, request);
  bool may_resend = request.resending != Resending::never;
  bool is_cancelled = false;
  if (request.take_body) {
    sent.take_body = [&](std::string_view bytes) {
      may_resend = request.resending == Resending::resumable;
      const bool wants_more = request.take_body(bytes);
      is_cancelled = !wants_more && !may_resend;
      return wants_more;
    };
  }
  SilenceWatch watch(*nodes_, url, candidates);
  bool is_silent = false;
  Result<FetchedResponse> response =
      nodes_->fetch_from(url, std::move(sent), [&](const FetchProgress& progress) {
        is_cancelled = is_cancelled_ || (request.is_unwanted && request.is_unwanted());
        if (request.on_progress) request.on_progress(progress.moved_at);
        const bool may_leave = may_resend || !progress.is_sent;
        is_silent = watch.is_silent_for(may_leave ? kSilenceTime : kFinalSilenceTime, progress);
        return !is_cancelled && !is_silent;
      });
  if (response) return {.url = url, .response = std::move(response), .may_resend = may_resend};
  Error& error = response.error();
  if (is_silent) {
    nodes_->members().note_silence(url, true);
    error.message = "It does not respond";
  }
  if (error.code == ErrorCode::identity_mismatch) {
    error.message = "The certificate of " + url + " is not trusted: " + error.message;
  } else {
    error.code = ErrorCode::io_error;
    error.message = "Cannot talk to " + url + ": " + error.message;
  }
  if (!error.message.ends_with('.')) error.message += '.';
  if (is_cancelled) {
    error.message = "The request was cancelled.";
    error.reason = ErrorReason::cancelled;
  }
  may_resend |= error.outcome == Outcome::not_applied;
  return {.url = url, .response = std::move(response), .may_resend = may_resend};
}

NodeReply ClusterClient::try_once(const NodeRequest& request) const {
  MemberBook& members = nodes_->members();
  // A host name or a proxy may choose a database, and a learned URL would not.
  const bool needs_given =
      request.needs_given_url || (leaves_database_open(request.path) && !members.leads_to_main());
  const std::vector<std::string> candidates = needs_given ? members.given() : members.all();
  const std::string url = nodes_->choose(candidates, request.resending != Resending::never);
  NodeReply reply = try_node(url, request, candidates);
  if (reply.response) nodes_->note_response(url);
  if (!speaks_against_node(reply, request)) return reply;
  // This URL may lead to a new cluster, and then the members of the last run must not take over.
  if (reply.response && members.has_unconfirmed()) {
    const NodeReply shown = try_node(url, identity_request(), candidates);
    if (shown.response) members.recognises(url, *shown.response);
  }
  nodes_->note_failure(url, reply.response.has_value());
  return reply;
}

Result<std::string> ClusterClient::try_for_body(const NodeRequest& request) const {
  return body_of_success(try_once(request));
}

Result<std::string> ClusterClient::send(const NodeRequest& request, SteadyTime deadline) const {
  bool may_resend = false;
  const auto attempt = [&] {
    NodeReply reply = try_once(request);
    may_resend = reply.may_resend;
    return body_of_success(std::move(reply));
  };
  return retry_until(deadline, kResendPause, attempt,
                     [&](const Error& error) { return may_resend && may_pass(error); });
}

std::string ClusterClient::learn_members(const JsonTree& cluster,
                                         const std::stop_token& stop) const {
  MemberBook& members = nodes_->members();
  const std::string url = nodes_->current();
  NodeRequest request = identity_request();
  request.is_unwanted = [&stop] { return stop.stop_requested(); };
  const Result<FetchedResponse> shown = try_node(url, request, members.all()).response;
  // A given URL decides which cluster is meant, as after a recovery.
  if (!shown || (!members.recognises(url, *shown) && !members.is_given(url))) return {};
  const std::string identity = identity_in(*shown);
  if (identity.empty()) return {};
  if (!cluster.is_null()) return members.learn(identity, cluster);
  request.path = "/v1/cluster";
  const Result<std::string> body = body_of_success(try_node(url, request, members.all()));
  return body ? members.learn(identity, JsonTree::parse(*body, nullptr, false)) : "";
}

std::jthread ClusterClient::keep_learning() const {
  return repeat_in_background([client = *this](const std::stop_token& stop) {
    MemberBook& members = client.nodes_->members();
    // A failover then finds the addresses ready.
    for (const std::string& url : members.all()) known_addresses_of(url);
    client.learn_members(nullptr, stop);
    members.save();
    return SteadyTime::clock::now() + kMemberWatchPause;
  });
}

std::vector<std::string> ClusterClient::possible_leaders() const {
  const MemberBook& members = nodes_->members();
  const std::string current = nodes_->current();
  std::vector<std::string> urls = members.is_advertised(current) ? members.all() : members.given();
  std::erase(urls, current);
  return urls;
}

void ClusterClient::prefer_leader(const std::string& url) const {
  if (std::ranges::count(possible_leaders(), url) != 0 && !nodes_->members().is_silent(url) &&
      !nodes_->responding({url}).empty())
    nodes_->prefer(url);
}

void ClusterClient::search_leader(const NodeRequest& request,
                                  bool (*is_of_leader)(const std::string&)) const {
  for (const std::string& url : nodes_->responding(possible_leaders())) {
    const Result<std::string> body = body_of_success(try_node(url, request));
    if (body && is_of_leader(*body)) return nodes_->prefer(url);
  }
}

}  // namespace quorate
