#include "server/app/request_body.hpp"

#include <algorithm>
#include <string_view>

#include "protocol/volumes/volume_step.hpp"
#include "server/http/accepted_media.hpp"

namespace quorate {
namespace {

constexpr std::string_view kJson = "application/json";
constexpr std::string_view kMergePatch = "application/merge-patch+json";
constexpr std::string_view kOctets = "application/octet-stream";
constexpr std::string_view kSql = "application/sql";
constexpr std::string_view kLines = "application/x-ndjson";

}  // namespace

BodyPlan plan_body(const HttpRequest& request, const HttpLimits& limits) {
  const RouteBody body = request.route == nullptr ? RouteBody::none : request.route->body;
  if (body == RouteBody::file) return {.max_bytes = limits.restore_bytes, .is_upload = true};
  if (body == RouteBody::ndjson) return {.max_bytes = limits.ingest_bytes, .is_upload = true};
  // A mistaken max-body-bytes must not prevent its own correction.
  constexpr std::size_t kMaxSettingBodyBytes = 1024UL * 1024;
  if (body == RouteBody::json && request.path.starts_with("/v1/settings/"))
    return {.max_bytes = kMaxSettingBodyBytes};
  // A host cannot split its commits or reports, and would end if one were refused.
  constexpr std::size_t kMaxHostBodyBytes = volume::kMaxCommitBytes + 64UL * 1024;
  if (request.path == "/v1/volume" || request.path.starts_with("/v1/volume/") ||
      request.path.starts_with("/v1/mounts/")) {
    const std::size_t needed = std::min<std::size_t>(kMaxHostBodyBytes, limits.body_memory_bytes);
    if (body != RouteBody::none)
      return {.max_bytes = std::max<std::size_t>(limits.body_bytes, needed)};
  }
  const bool takes_lines = body == RouteBody::json_or_ndjson;
  return {.max_bytes = limits.body_bytes,
          .max_ndjson_bytes = takes_lines ? *limits.ingest_bytes : 0,
          .max_file_bytes = body == RouteBody::json_or_file ? *limits.restore_bytes : 0,
          .max_long_bytes = body == RouteBody::sql ? *limits.ingest_bytes : 0};
}

std::optional<HttpResponse> check_body(const Route& route, const HttpRequest& request) {
  const std::string& request_id = request.context.id;
  const bool may_be_file = route.body == RouteBody::json_or_file;
  const bool is_optional =
      route.body == RouteBody::optional_json || (may_be_file && request.upload == nullptr);
  if (route.body == RouteBody::none || (is_optional && request.body.empty())) {
    if (request.body.empty()) return std::nullopt;
    return problem_response(
        Error{.code = ErrorCode::malformed_request, .message = "This request takes no body."},
        request_id);
  }
  if (!request.headers.find("Content-Encoding").empty()) {
    return problem_response(HttpProblem::unsupported_media_type,
                            "A Content-Encoding is not supported.", request_id);
  }
  const std::string_view content_type = request.headers.find("Content-Type");
  // Many clients of libSQL do not name it, or call it text. Web pages of others could do the same,
  // to write without being asked for their origin first, but then the browser names that.
  const bool is_libsql = route.body == RouteBody::libsql;
  if (request.upload != nullptr && (may_be_file || route.body == RouteBody::json_or_ndjson))
    return std::nullopt;
  const bool is_json = is_libsql || route.body == RouteBody::json ||
                       route.body == RouteBody::json_or_ndjson || is_optional;
  const bool is_vague = request.headers.count("Content-Type") == 0 ||
                        (is_libsql && is_media_type("text/plain", content_type));
  if (is_json && is_vague && request.headers.count("Origin") == 0) return std::nullopt;
  if (route.body == RouteBody::file || route.body == RouteBody::bytes) {
    if (is_media_type(kOctets, content_type)) return std::nullopt;
    return problem_response(HttpProblem::unsupported_media_type,
                            "The Content-Type must be application/octet-stream.", request_id);
  }
  // Some generated clients can send only JSON and files.
  const bool is_file = names_media_type(kOctets, content_type);
  if (route.body == RouteBody::ndjson) {
    if (is_file && request.find_query("format") != nullptr) return std::nullopt;
    if (names_media_type(kLines, content_type) || names_media_type("text/csv", content_type))
      return std::nullopt;
    return problem_response(HttpProblem::unsupported_media_type,
                            "The Content-Type must be application/x-ndjson or text/csv. A file "
                            "(application/octet-stream) requires the query parameter format.",
                            request_id);
  }
  if (route.body == RouteBody::sql) {
    if (is_file || names_media_type(kSql, content_type)) return std::nullopt;
    return problem_response(HttpProblem::unsupported_media_type,
                            "The Content-Type must be application/sql.", request_id);
  }
  const bool takes_patch = route.body == RouteBody::merge_patch;
  if (is_media_type(kJson, content_type) ||
      (takes_patch && is_media_type(kMergePatch, content_type)))
    return std::nullopt;
  if (may_be_file) {
    return problem_response(
        HttpProblem::unsupported_media_type,
        "The Content-Type must be application/json, or application/octet-stream for a file.",
        request_id);
  }
  return problem_response(
      HttpProblem::unsupported_media_type,
      takes_patch
          ? "The Content-Type must be application/json or application/merge-patch+json, in UTF-8."
          : "The Content-Type must be application/json, in UTF-8.",
      request_id);
}

}  // namespace quorate
