#include "clients/cpp/api_client.hpp"

#include <algorithm>
#include <array>
#include <boost/algorithm/string/erase.hpp>
#include <boost/url/parse.hpp>
#include <chrono>
#include <fstream>
#include <iostream>
#include <ranges>
#include <utility>

#include "base/util/digest.hpp"
#include "base/util/error_reason.hpp"
#include "base/util/random_number.hpp"
#include "clients/cpp/database_choice.hpp"
#include "clients/cpp/login_of_root.hpp"
#include "clients/cpp/problem_particulars.hpp"

namespace quorate {
namespace {

// As long as a cluster may take to start, or to elect another leader.
constexpr std::chrono::seconds kPatience{15};
// A failover takes less.
constexpr std::chrono::seconds kQuietTime{2};
constexpr std::chrono::milliseconds kPause{100};
constexpr std::chrono::seconds kLearningPause{10};
// While the leader is the only known node, as when the others are about to join.
constexpr std::chrono::seconds kLoneLearningPause{1};
// How much of a response that is no JSON is shown.
constexpr std::size_t kMostSaid = 200;
constexpr const char* kCancelled = "The request was cancelled.";

// These are the refusals whose detail says that the change may have been applied.
bool is_unknown_to_server(const JsonTree& problem) {
  return json_text(problem, "outcome") == "unknown" &&
         json_text(problem, "code") == "deadline_exceeded";
}

// A proxy may respond with a success of its own, whatever has become of the request.
bool is_response_to(std::string_view path, const JsonTree& json) {
  constexpr std::array<std::pair<std::string_view, const char*>, 5> kLists{
      {{"/v1/transactions", "results"},
       {"/v1/scripts", "results"},
       {"/v1/query", "rows"},
       {"/v1/tables/", "columns"},
       {"/v1/tables", "tables"}}};
  // The outcome under a key has results only if the transaction was committed.
  if (path.starts_with("/v1/transactions/") && json.contains("key")) return json.contains("state");
  for (const auto& [start, list] : kLists) {
    if (path.starts_with(start)) return json.contains(list) && json[list].is_array();
  }
  return json.is_object();
}

std::string new_key() {
  return "cli-" + to_string(Digest{random_number(), random_number()});
}

Result<std::vector<std::string>> parse_urls(const std::string& list) {
  std::vector<std::string> urls;
  for (const auto part : std::views::split(list, ',')) {
    const std::string_view text(part);
    const auto url = boost::urls::parse_uri(text);
    if (!url || (url->scheme() != "http" && url->scheme() != "https"))
      return fail(ErrorCode::malformed_request,
                  std::string(text) + " is no http:// or https:// URL.");
    const std::string path = used_part_of(url->encoded_path());
    if (!path.empty() && !url->encoded_path().contains("/db/")) {
      return fail(ErrorCode::malformed_request,
                  "The path of " + std::string(text) +
                      " names no database. Write /db/NAME, or leave it out.");
    }
    urls.push_back(std::string(url->scheme()) + "://" + std::string(url->encoded_host_and_port()) +
                   path);
  }
  if (urls.empty()) return fail(ErrorCode::malformed_request, "Name a server with --url.");
  return urls;
}

// The request fails if the file cannot be read.
void give_file(const std::string& name, NodeRequest& request) {
  constexpr std::size_t kChunkBytes = 256UL * 1024;
  request.give_body =
      [file = std::make_shared<std::ifstream>(name, std::ios::binary),
       chunk = std::string(kChunkBytes, '\0')]() mutable -> std::optional<std::string_view> {
    file->read(chunk.data(), kChunkBytes);
    if (file->fail() && !file->eof()) return std::nullopt;
    return std::string_view(chunk).substr(0, static_cast<std::size_t>(file->gcount()));
  };
}

}  // namespace

Result<JsonTree> ApiClient::send(const std::string& method, const std::string& path,
                                 const JsonTree& body) {
  return send({.method = method, .path = path, .body = body.is_null() ? "" : to_text(body)});
}

Result<JsonTree> ApiClient::send_once(const std::string& path, const JsonTree& body) {
  return send(
      {.path = path, .body = to_text(body), .idempotency_key = new_key(), .is_key_new = true});
}

Result<JsonTree> ApiClient::send_script(const std::string& path, const std::string& sql) {
  return send({.path = path,
               .body = sql,
               .content_type = "application/sql",
               .idempotency_key = path.contains("dry_run") ? "" : new_key(),
               .is_key_new = true});
}

Result<JsonTree> ApiClient::put_file(const std::string& path, const std::string& file) {
  return send({.method = "PUT",
               .path = path,
               .body = {},
               .content_type = "application/octet-stream",
               .file = file});
}

std::string ApiClient::path_in_database(std::string_view path) const {
  const bool is_plain =
      options.database.empty() || is_route_of_cluster(path) || path.starts_with("/db/");
  return (is_plain ? "" : "/db/" + url_encoded(options.database)) + std::string(path);
}

std::string ApiClient::url_of(std::string_view path) const {
  return url() + path_in_database(path);
}

Result<std::shared_ptr<ClusterNodes>> ApiClient::nodes() {
  if (nodes_) return nodes_;
  if (!options.authorities.empty() && !std::ifstream(options.authorities))
    return fail(ErrorCode::io_error, "Cannot read the file " + options.authorities + ".");
  const Result<std::vector<std::string>> urls = parse_urls(options.url);
  if (!urls) return fail(urls);
  url_ = urls->front();
  nodes_ = std::make_shared<ClusterNodes>(*urls, NodeAccess{.authorities = options.authorities});
  if (options.is_of_root) nodes_->members().keep_to_given();
  if (options.keeps_members) nodes_->members().keep_in(usual_members_file(*urls), true);
  return nodes_;
}

void ApiClient::continue_from(const ApiClient& other) {
  options = other.options;
  nodes_ = other.nodes_;
  url_ = other.url_;
  is_url_of_further_database_ = other.is_url_of_further_database_;
  next_learning_ = other.next_learning_;
}

Result<JsonTree> ApiClient::send_transaction(std::string json, const std::string& key,
                                             bool is_key_new) {
  return send({.path = "/v1/transactions",
               .body = std::move(json),
               .idempotency_key = key,
               .is_key_new = is_key_new});
}

Result<void> ApiClient::stream_query(const std::string& sql, ResultLines::Take take) {
  ResultLines lines(std::move(take));
  const Result<JsonTree> sent =
      send({.path = "/v1/query", .body = to_text({{"sql", sql}}), .lines = &lines});
  if (lines.is_complete()) return {};
  if (lines.problem().is_object())
    return fail(code_of(lines.problem(), 500), lines.problem().value("detail", ""));
  if (is_cancelled) return fail(ErrorCode::io_error, ErrorReason::cancelled, kCancelled);
  if (!sent && sent.error().reason != ErrorReason::cancelled) return fail(sent);
  return fail(ErrorCode::io_error, url() + " has ended the result early.");
}

Result<FetchedResponse> ApiClient::transfer(NodeRequest request) {
  if (auto known = nodes(); !known) return fail(known);
  request.path = path_in_database(request.path);
  bool may_resend = false;
  const auto attempt = [&] {
    NodeReply reply = cluster().try_once(request);
    url_ = reply.url;
    // Only the caller knows where to resume.
    may_resend = reply.may_resend && request.resending != Resending::resumable;
    return std::move(reply.response);
  };
  return retry_until(SteadyTime::clock::now() + kPatience, kPause, attempt,
                     [&](const Error& error) {
                       return may_resend && error.code == ErrorCode::io_error && !is_cancelled;
                     });
}

Result<JsonTree> ApiClient::send(const Request& request) {
  if (auto known = nodes(); !known) return fail(known);
  if (is_cancelled) return fail(ErrorCode::io_error, ErrorReason::cancelled, kCancelled);
  const SteadyTime begin = SteadyTime::clock::now();
  bool may_be_applied = false;
  bool may_repeat = false;
  // It says more than a node that cannot be reached.
  std::optional<Error> refusal;
  const auto attempt = [&] {
    Answer answer = try_once(request);
    last_problem_ = std::move(answer.problem);
    may_repeat = answer.may_repeat;
    if (!answer.json) {
      // An attempt that was turned away says nothing about an earlier one.
      if (may_be_applied && !answer.is_decided) answer.json.error().outcome = Outcome::unknown;
      may_be_applied = answer.json.error().outcome == Outcome::unknown;
      if (last_problem_.is_object()) refusal = answer.json.error();
      if (refusal && may_repeat && !may_be_applied) answer.json = fail(*refusal);
    }
    return std::move(answer.json);
  };
  bool is_told = false;
  Result<JsonTree> json = retry_until(begin + kPatience, kPause, attempt, [&](const Error& error) {
    if (!may_repeat || is_cancelled) return false;
    if (SteadyTime::clock::now() > begin + kQuietTime && !std::exchange(is_told, true))
      std::cerr << "quorate: " << error.message << " Trying for " << kPatience.count() << " s.\n";
    return true;
  });
  // Any other request may have changed the login.
  if (json && (request.method == "GET" || !is_route_of_cluster(request.path)))
    learn_when_due(request.path == "/v1/cluster" ? *json : JsonTree());
  nodes_->members().save();
  if (json) return json;
  Error& error = json.error();
  const bool is_interrupted = is_cancelled && may_repeat;
  if (is_interrupted) {
    error.message = kCancelled;
    error.reason = ErrorReason::cancelled;
  }
  // A server that does not know the outcome says so itself.
  const bool is_said = !is_interrupted && is_unknown_to_server(last_problem_);
  const bool is_change =
      !request.idempotency_key.empty() || (!is_safe(request) && last_problem_.is_null());
  if (may_be_applied && !is_said && is_change) error.message += " It may have been applied.";
  return json;
}

bool ApiClient::is_safe(const Request& request) {
  return request.method == "GET" || request.path == "/v1/query" ||
         request.path == "/v1/transactions/interactive" || !request.idempotency_key.empty();
}

ApiClient::Answer ApiClient::try_once(const Request& request) {
  NodeRequest sent{.method = request.method,
                   .path = path_in_database(request.path),
                   .body = request.body,
                   .content_type = request.content_type,
                   .resending = is_safe(request) ? Resending::safe : Resending::never,
                   .time = options.time};
  if (!request.file.empty()) give_file(request.file, sent);
  if (!request.idempotency_key.empty())
    sent.headers.push_back("Idempotency-Key: " + request.idempotency_key);
  if (request.lines != nullptr) {
    request.lines->restart();
    sent.headers.emplace_back("Accept: application/x-ndjson");
    sent.take_body = [&request](std::string_view bytes) { return request.lines->add(bytes); };
    sent.silence = std::chrono::ceil<std::chrono::seconds>(std::exchange(sent.time, {}));
  }
  NodeReply reply = cluster().try_once(sent);
  url_ = reply.url;
  if (reply.response) return answer_in(*reply.response, request);
  Error& error = reply.response.error();
  if (error.code == ErrorCode::identity_mismatch) {
    error.message += options.authorities.empty()
                         ? " Name its CA with --ca or QUORATE_CA."
                         : " It may have expired, or be for another name or from another CA.";
    return {.json = fail(error)};
  }
  const bool has_no_line = request.lines != nullptr && !request.lines->has_begun() &&
                           error.reason != ErrorReason::cancelled;
  return {.json = fail(error), .may_repeat = reply.may_resend || has_no_line};
}

ApiClient::Answer ApiClient::answer_in(const FetchedResponse& response,
                                       const Request& request) const {
  if (response.status == 204 && request.method == "DELETE") return {.json = JsonTree::object()};
  JsonTree json = JsonTree::parse(response.body, nullptr, false);
  if (response.status / 100 == 2 && is_response_to(request.path, json))
    return {.json = std::move(json)};
  const bool may_repeat = is_safe(request) && response.status == 503;
  if (json.is_object() && json.contains("detail") && json["detail"].is_string()) {
    // The server cannot know whether a key was used before. But it never takes a body of this size.
    const bool is_unknown = json.value("outcome", "") == "unknown" && response.status != 413;
    std::string detail = json["detail"].get<std::string>();
    if (response.status == 401)
      detail += " Here, give --login NAME, or a token in the environment variable QUORATE_TOKEN.";
    auto failure = fail(code_of(json, response.status), std::move(detail),
                        is_unknown ? Outcome::unknown : Outcome::not_applied);
    copy_particulars(json, failure.error());
    if (Error& error = failure.error();
        request.is_key_new && error.reason == ErrorReason::attempt_refused) {
      error.outcome = Outcome::not_applied;
      boost::algorithm::erase_last(error.message, kEarlierAttempt);
    }
    return {
        .json = std::move(failure),
        .may_repeat = may_repeat && json.value("retryable", false),
        .is_decided = response.status == 400 || response.status == 409 || response.status == 422,
        .problem = std::move(json)};
  }
  std::string said = response.body.substr(0, kMostSaid);
  said.erase(said.find_last_not_of("\r\n ") + 1);
  if (options.url == ClientOptions().url && said.contains("speaks HTTPS") &&
      is_node_only_for_root())
    said =
        "This machine's node requires a login. Use sudo, or set QUORATE_URL, QUORATE_CA and "
        "QUORATE_TOKEN.";
  return {.json = fail(code_of(JsonTree::object(), response.status),
                       url() + " answered with status " + std::to_string(response.status) +
                           (said.empty() ? "." : ": " + said),
                       // A proxy may have passed the request on.
                       response.status / 100 != 4 ? Outcome::unknown : Outcome::not_applied),
          .may_repeat = may_repeat};
}

Result<JsonTree> ApiClient::learn_nodes() {
  Result<JsonTree> cluster = send("GET", "/v1/cluster");
  if (!cluster) return cluster;
  if (!cluster->contains("nodes") || !cluster->contains("leader"))
    return fail(ErrorCode::io_error, url() + " is no Quorate server.");
  if (!cluster->at("leader").is_null()) return cluster;
  const std::string first = nodes_->current();
  std::vector<std::string> others = nodes_->members().given();
  std::erase(others, first);
  if (others.empty()) return cluster;
  for (const std::string& other : nodes_->responding(std::move(others))) {
    nodes_->prefer(other);
    Result<JsonTree> seen = send("GET", "/v1/cluster");
    if (seen && seen->contains("nodes") && seen->value("leader", JsonTree()).is_string())
      return seen;
  }
  nodes_->prefer(first);
  return cluster;
}

void ApiClient::learn_when_due(const JsonTree& status) {
  const SteadyTime now = SteadyTime::clock::now();
  const bool is_first = next_learning_ == SteadyTime::min();
  if (!options.keeps_members || (now < next_learning_ && status.is_null())) return;
  next_learning_ = now + kLearningPause;
  const std::string leader = cluster().learn_members(status);
  const MemberBook& members = nodes_->members();
  if (!leader.empty() && members.all().size() == 1) next_learning_ = now + kLoneLearningPause;
  // This tells whether learned URLs can serve requests that name no database.
  if (members.has_learned() && members.is_given(url_)) [[maybe_unused]]
    const Result<bool> is_further = is_url_of_further_database();
  // Later, a transaction may be open, whose snapshot is on the node in use.
  if (is_first) cluster().prefer_leader(leader);
}

Result<std::string> ApiClient::choice_in_url() {
  std::string paths = paths_in_urls(options.url);
  // A request that names its database reaches no other.
  if (!paths.empty() || !options.database.empty()) return paths;
  const Result<bool> is_further = is_url_of_further_database();
  if (!is_further) return fail(is_further);
  return *is_further ? options.url : std::string();
}

Result<bool> ApiClient::is_url_of_further_database() {
  if (is_url_of_further_database_.has_value()) return *is_url_of_further_database_;
  MemberBook& members = nodes_->members();
  // The given URLs are out of reach, so what they said last counts.
  if (members.leads_to_main() && !members.is_given(url_)) return false;
  Result<bool> is_further = leads_to_further_database(cluster());
  if (!is_further) return is_further;
  members.note_leads_to_main(!*is_further);
  is_url_of_further_database_ = *is_further;
  return is_further;
}

}  // namespace quorate
