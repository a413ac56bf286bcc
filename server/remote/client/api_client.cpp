#include "server/remote/client/api_client.hpp"

#include <algorithm>
#include <array>
#include <boost/url/encode.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <chrono>
#include <fstream>
#include <iostream>
#include <ranges>
#include <thread>
#include <utility>

#include "core/util/digest.hpp"
#include "core/util/error_reason.hpp"
#include "core/util/random_number.hpp"
#include "server/http/http_fetch.hpp"
#include "server/remote/client/database_choice.hpp"
#include "server/remote/client/problem_particulars.hpp"

namespace quorate {
namespace {

// As long as a cluster may take to start, or to elect another leader.
constexpr std::chrono::seconds kPatience{15};
// A failover takes less.
constexpr std::chrono::seconds kQuietTime{1};
constexpr std::chrono::milliseconds kPause{100};
constexpr std::chrono::seconds kLearningPause{10};
// How much of a response that is no JSON is shown.
constexpr std::size_t kMostSaid = 200;
constexpr const char* kCancelled = "The request was cancelled.";

// These are the refusals whose detail says that the change may have been applied.
bool is_unknown_to_server(const JsonTree& problem) {
  return problem.is_object() && problem.value("outcome", JsonTree()) == "unknown" &&
         problem.value("code", JsonTree()) == "deadline_exceeded";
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

bool is_route_of_cluster(std::string_view path) {
  constexpr std::array kRoots{"/v1/cluster", "/v1/databases", "/v1/mounts", "/v1/tokens",
                              "/v1/users"};
  return std::ranges::any_of(kRoots, [path](const char* root) { return path.starts_with(root); });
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
    urls.push_back(std::string(url->scheme()) + "://" + std::string(url->encoded_host_and_port()) +
                   used_part_of(url->encoded_path()));
  }
  return urls;
}

// The request fails if the file cannot be read.
void give_file(const std::string& name, FetchRequest& request) {
  constexpr std::size_t kChunkBytes = 256UL * 1024;
  request.is_repeatable = false;
  request.give_body =
      [file = std::make_shared<std::ifstream>(name, std::ios::binary),
       chunk = std::string(kChunkBytes, '\0')]() mutable -> std::optional<std::string_view> {
    file->read(chunk.data(), kChunkBytes);
    if (file->fail() && !file->eof()) return std::nullopt;
    return std::string_view(chunk).substr(0, static_cast<std::size_t>(file->gcount()));
  };
}

}  // namespace

std::string url_encoded(std::string_view text) {
  return boost::urls::encode(text, boost::urls::unreserved_chars);
}

Result<JsonTree> ApiClient::send(const std::string& method, const std::string& path,
                                 const JsonTree& body) {
  return send({.method = method, .path = path, .body = body.is_null() ? "" : to_text(body)});
}

Result<JsonTree> ApiClient::send_once(const std::string& path, const JsonTree& body) {
  return send({.path = path, .body = to_text(body), .idempotency_key = new_key()});
}

Result<JsonTree> ApiClient::send_script(const std::string& path, const std::string& sql) {
  return send({.path = path,
               .body = sql,
               .content_type = "application/sql",
               .idempotency_key = path.contains("dry_run") ? "" : new_key()});
}

Result<JsonTree> ApiClient::send_file(const std::string& path, const std::string& file) {
  return send({.path = path,
               .body = {},
               .content_type = "application/octet-stream",
               .idempotency_key = new_key(),
               .file = file});
}

Result<JsonTree> ApiClient::put_file(const std::string& path, const std::string& file) {
  return send({.method = "PUT",
               .path = path,
               .body = {},
               .content_type = "application/octet-stream",
               .file = file});
}

std::string ApiClient::url_of(std::string_view path) const {
  const bool is_plain = options.database.empty() || is_route_of_cluster(path);
  return url() + (is_plain ? "" : "/db/" + url_encoded(options.database)) + std::string(path);
}

void ApiClient::prefer_next_node() {
  if (!urls_.empty()) std::ranges::rotate(urls_, urls_.begin() + 1);
}

Result<JsonTree> ApiClient::send_transaction(std::string json, const std::string& key) {
  return send({.path = "/v1/transactions", .body = std::move(json), .idempotency_key = key});
}

Result<void> ApiClient::stream_query(const std::string& sql, ResultLines::Take take) {
  ResultLines lines(std::move(take));
  const Result<JsonTree> sent =
      send({.path = "/v1/query", .body = to_text({{"sql", sql}}), .lines = &lines});
  if (lines.is_complete()) return {};
  if (lines.problem().is_object())
    return fail(code_of(lines.problem(), 500), lines.problem().value("detail", ""));
  if (is_cancelled) return fail(ErrorCode::io_error, ErrorReason::cancelled, kCancelled);
  if (!sent) return fail(sent);
  return fail(ErrorCode::io_error, url() + " has ended the result early.");
}

Result<JsonTree> ApiClient::send(const Request& request) {
  if (!options.authorities.empty() && !std::ifstream(options.authorities))
    return fail(ErrorCode::io_error, "Cannot read the file " + options.authorities + ".");
  if (urls_.empty()) {
    Result<std::vector<std::string>> urls = parse_urls(options.url);
    if (!urls) return fail(urls);
    urls_ = std::move(*urls);
  }
  if (is_cancelled) return fail(ErrorCode::io_error, ErrorReason::cancelled, kCancelled);
  const auto begin = std::chrono::steady_clock::now();
  const auto latest = begin + kPatience;
  bool is_told = false;
  if (begin > ask_again_) [[maybe_unused]]
    const Result<JsonTree> known = learn_nodes();
  bool may_be_applied = false;
  while (true) {
    Answer answer = try_once(request);
    last_problem_ = std::move(answer.problem);
    if (answer.json) return std::move(answer.json);
    if (request.lines != nullptr && request.lines->has_begun()) return std::move(answer.json);
    Error& error = answer.json.error();
    // An attempt that was turned away says nothing about an earlier one.
    if (may_be_applied && !answer.is_decided) error.outcome = Outcome::unknown;
    may_be_applied = error.outcome == Outcome::unknown;
    if (!answer.may_repeat || is_cancelled || std::chrono::steady_clock::now() > latest) {
      const bool is_interrupted = is_cancelled && answer.may_repeat;
      if (is_interrupted) {
        error.message = kCancelled;
        error.reason = ErrorReason::cancelled;
      }
      // A server that does not know the outcome says so itself.
      const bool is_said = !is_interrupted && is_unknown_to_server(last_problem_);
      if (may_be_applied && !is_said && !request.idempotency_key.empty())
        error.message += " It may have been applied.";
      return std::move(answer.json);
    }
    if (std::chrono::steady_clock::now() > begin + kQuietTime && !std::exchange(is_told, true)) {
      std::cerr << "quorate: " << answer.json.error().message << " Trying for " << kPatience.count()
                << " s.\n";
    }
    prefer_next_node();
    std::this_thread::sleep_for(kPause);
  }
}

ApiClient::Answer ApiClient::try_once(const Request& request) const {
  const bool is_safe = request.method == "GET" || request.path == "/v1/query" ||
                       request.path == "/v1/transactions/interactive" ||
                       !request.idempotency_key.empty();
  FetchRequest sent{.url = url_of(request.path),
                    .method = request.method,
                    .body = request.body,
                    .authorities = options.authorities,
                    .time = options.time,
                    .is_repeatable = is_safe,
                    .is_cancelled = &is_cancelled};
  if (!options.authorization.empty())
    sent.headers.push_back("Authorization: " + options.authorization);
  if (!request.file.empty()) give_file(request.file, sent);
  if (!request.body.empty() || sent.give_body)
    sent.headers.push_back("Content-Type: " + request.content_type);
  if (!request.idempotency_key.empty())
    sent.headers.push_back("Idempotency-Key: " + request.idempotency_key);
  if (request.lines != nullptr) {
    request.lines->restart();
    sent.headers.emplace_back("Accept: application/x-ndjson");
    sent.take_body = [&request](std::string_view bytes) { return request.lines->add(bytes); };
    sent.silence = std::chrono::ceil<std::chrono::seconds>(std::exchange(sent.time, {}));
  }
  const Result<FetchedResponse> response = fetch(sent);
  if (!response) {
    // With this error, nothing was sent.
    const bool is_unsent = response.error().code == ErrorCode::node_unavailable;
    if (response.error().code == ErrorCode::identity_mismatch) {
      return {.json = fail(
                  ErrorCode::identity_mismatch,
                  "The certificate of " + url() + " is not trusted: " + response.error().message +
                      (options.authorities.empty() ? " Name its CA with --ca or QUORATE_CA."
                                                   : ". It may have expired, or be for another "
                                                     "name or from another CA."))};
    }
    return {.json = fail(ErrorCode::io_error,
                         "Cannot talk to " + url() + ": " + response.error().message + ".",
                         is_unsent ? Outcome::not_applied : Outcome::unknown),
            .may_repeat = is_safe || is_unsent};
  }
  if (response->status == 204 && request.method == "DELETE") return {.json = JsonTree::object()};
  JsonTree json = JsonTree::parse(response->body, nullptr, false);
  if (response->status / 100 == 2 && is_response_to(request.path, json))
    return {.json = std::move(json)};
  const bool may_repeat = is_safe && response->status == 503;
  if (json.is_object() && json.contains("detail") && json["detail"].is_string()) {
    // The server cannot know whether a key was used before. But it never takes a body of this size.
    const bool is_unknown = json.value("outcome", "") == "unknown" && response->status != 413;
    std::string detail = json["detail"].get<std::string>();
    if (response->status == 401)
      detail += " Here, give --login NAME, or a token in the environment variable QUORATE_TOKEN.";
    auto failure = fail(code_of(json, response->status), std::move(detail),
                        is_unknown ? Outcome::unknown : Outcome::not_applied);
    copy_particulars(json, failure.error());
    return {
        .json = std::move(failure),
        .may_repeat = may_repeat && json.value("retryable", false),
        .is_decided = response->status == 400 || response->status == 409 || response->status == 422,
        .problem = std::move(json)};
  }
  std::string said = response->body.substr(0, kMostSaid);
  said.erase(said.find_last_not_of("\r\n ") + 1);
  return {.json = fail(code_of(JsonTree::object(), response->status),
                       url() + " answered with status " + std::to_string(response->status) +
                           (said.empty() ? "." : ": " + said),
                       // A proxy may have passed the request on.
                       response->status / 100 != 4 ? Outcome::unknown : Outcome::not_applied),
          .may_repeat = may_repeat};
}

Result<JsonTree> ApiClient::learn_nodes() {
  ask_again_ = std::chrono::steady_clock::now() + kLearningPause;
  Result<JsonTree> cluster = send("GET", "/v1/cluster");
  if (!cluster) return cluster;
  if (!cluster->contains("nodes") || !cluster->contains("leader"))
    return fail(ErrorCode::io_error, url() + " is no Quorate server.");
  for (const JsonTree& node : (*cluster)["nodes"]) {
    const std::string url = node.value("url", "");
    if (url.empty() || std::ranges::find(urls_, url) != urls_.end()) continue;
    if (const Result<std::string> choice = choice_in_url(); !choice || !choice->empty()) break;
    urls_.push_back(url);
  }
  return cluster;
}

Result<std::string> ApiClient::choice_in_url() {
  std::string paths = paths_in_urls(options.url);
  // A request that names its database reaches no other.
  if (!paths.empty() || !options.database.empty()) return paths;
  if (!is_url_of_further_database_.has_value()) {
    FetchRequest base{.url = url(),
                      .authorities = options.authorities,
                      .time = kPatience,
                      .is_repeatable = true,
                      .is_cancelled = &is_cancelled};
    if (!options.authorization.empty())
      base.headers.push_back("Authorization: " + options.authorization);
    const Result<bool> is_further = leads_to_further_database(base);
    if (!is_further) return fail(is_further);
    is_url_of_further_database_ = *is_further;
  }
  return *is_url_of_further_database_ ? options.url : std::string();
}

}  // namespace quorate
