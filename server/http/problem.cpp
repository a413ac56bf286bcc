#include "server/http/problem.hpp"

#include "base/json/json_writer.hpp"
#include "base/util/error_reason.hpp"
#include "server/http/accepted_media.hpp"

namespace quorate {

namespace {

constexpr std::string_view kRetryAfterSeconds = "1";

void append_member(std::string& out, std::string_view name, std::string_view text) {
  out += ",\"";
  out += name;
  out += "\":";
  append_json_string(out, text);
}

void append_constraint(std::string& out, const FailedConstraint& failed) {
  // Only libSQL's protocol tells these apart.
  const bool is_key = failed.kind == "primary_key" || failed.kind == "rowid";
  append_member(out, "constraint", is_key ? "unique" : failed.kind);
  if (!failed.table.empty()) append_member(out, "table", failed.table);
  if (failed.columns.empty()) return;
  out += ",\"columns\":";
  append_json_strings(out, failed.columns);
}

HttpResponse make_response(const ProblemKind& kind, const Error& error, bool retryable,
                           std::string_view request_id, std::string_view members = {}) {
  HttpResponse response{.status = kind.status,
                        .content_type = "application/problem+json",
                        .problem = ProblemNote{.code = kind.code,
                                               .outcome = error.outcome,
                                               .detail = error.message,
                                               .reason = error.reason}};
  std::string& out = response.body;
  out += R"({"type":"/problems/)";
  out += kind.code;
  out += '"';
  append_member(out, "title", kind.title);
  out += ",\"status\":";
  append_json_integer(out, std::uint64_t{kind.status});
  append_member(out, "detail", error.message);
  append_member(out, "code", kind.code);
  if (const std::string_view reason = to_string(error.reason); !reason.empty())
    append_member(out, "reason", reason);
  out += retryable ? ",\"retryable\":true" : ",\"retryable\":false";
  append_member(out, "outcome", to_string(error.outcome));
  if (error.statement) {
    out += ",\"statement\":";
    append_json_integer(out, std::uint64_t{*error.statement});
  }
  if (error.params_index) {
    out += ",\"params_index\":";
    append_json_integer(out, std::uint64_t{*error.params_index});
  }
  if (error.line) {
    out += ",\"line\":";
    append_json_integer(out, std::uint64_t{*error.line});
  }
  if (!error.node.empty()) append_member(out, "node", error.node);
  if (error.constraint) append_constraint(out, *error.constraint);
  out += members;
  append_member(out, "request_id", request_id);
  out += '}';
  if (kind.status == 401)
    response.headers.emplace_back(
        "WWW-Authenticate", R"(Bearer realm="quorate", Basic realm="quorate", charset="UTF-8")");
  if (kind.status == 429 || kind.status == 503)
    response.headers.emplace_back("Retry-After", kRetryAfterSeconds);
  return response;
}

}  // namespace

HttpResponse problem_response(const Error& error, std::string_view request_id,
                              std::string_view members) {
  // The request that has the key may be this one in other words, so a new key may apply it twice.
  if (error.code == ErrorCode::idempotency_key_reused && error.outcome == Outcome::not_applied) {
    Error in_doubt = error;
    in_doubt.outcome = Outcome::unknown;
    return problem_response(in_doubt, request_id, members);
  }
  return make_response(kind_of(error), error, is_retryable(error.code), request_id, members);
}

// Clients of libSQL look for one of these two members.
void explain_to_libsql(HttpResponse& problem) {
  problem.body.pop_back();
  for (const char* name : {",\"message\":", ",\"error\":"})
    append_json_string(problem.body += name, problem.problem->detail);
  problem.body += '}';
}

Error unknown_database(std::string_view name) {
  return {.code = ErrorCode::not_found,
          .message = "There is no database " + std::string(name) +
                     ". GET /v1/databases lists what there is.",
          .reason = ErrorReason::unknown_database};
}

Outcome outcome_unseen(const HttpRequest& request) {
  // The lines of a stream may have keys of their own.
  const bool is_stream =
      request.path == "/v1/stream" ||
      (request.path == "/v1/transactions" &&
       is_media_type("application/x-ndjson", request.headers.find("Content-Type")));
  const bool is_about_another = is_stream || request.headers.count("Idempotency-Key") != 0 ||
                                request.path.starts_with("/v1/transactions/");
  return is_about_another ? Outcome::unknown : Outcome::not_applied;
}

void doubt_if_retryable(Error& error) {
  if (error.outcome == Outcome::not_applied && is_retryable(error.code))
    error.outcome = Outcome::unknown;
}

HttpResponse problem_response(HttpProblem problem, std::string_view detail,
                              std::string_view request_id, Outcome outcome,
                              std::string_view members) {
  const bool retryable = problem == HttpProblem::request_timeout ||
                         problem == HttpProblem::too_many_connections ||
                         problem == HttpProblem::too_many_logins;
  const Error error{.message = std::string(detail), .outcome = outcome};
  return make_response(kind_of(problem), error, retryable, request_id, members);
}

}  // namespace quorate
