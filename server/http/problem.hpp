// Errors as clients see them: application/problem+json (RFC 9457). A single table defines the
// status and meaning of each code, and problem_response() turns any Error into a response.
#pragma once

#include <span>
#include <string_view>

#include "base/util/error.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

struct ProblemKind {
  // The last segment of the problem's type, /problems/{code}.
  std::string_view code;
  unsigned status;
  std::string_view title;
  // What the problem means and what to do about it. Served at the problem's type URL.
  std::string_view help;
};

// Errors that exist only in HTTP; all others are ErrorCodes.
enum class HttpProblem {
  // 401
  unauthenticated,
  // 405
  method_not_allowed,
  // 406
  not_acceptable,
  // 408
  request_timeout,
  // 414
  target_too_long,
  // 415
  unsupported_media_type,
  // 417
  expectation_failed,
  // 426
  http_version,
  // 429
  too_many_logins,
  // 431
  header_too_large,
  // 503, whereas ErrorCode::overloaded is 429.
  too_many_connections,
  // 409
  history_off,
  // 410
  history_gone,
  // 409
  undo_conflict,
  // 409
  user_exists,
};

std::span<const ProblemKind> problem_kinds();
// Also finds those reasons, by their names.
const ProblemKind* find_problem_kind(std::string_view code);
const ProblemKind& kind_of(ErrorCode code);
// That of its code; but a few reasons have a status and a title of their own.
ProblemKind kind_of(const Error& error);
const ProblemKind& kind_of(HttpProblem problem);

// Responses with status 429 or 503 have a Retry-After header. `members` are additional members for
// this kind of problem, as JSON text: ,"name":value
[[gnu::cold]] HttpResponse problem_response(const Error& error, std::string_view request_id,
                                            std::string_view members = {});
[[gnu::cold]] HttpResponse problem_response(HttpProblem problem, std::string_view detail,
                                            std::string_view request_id,
                                            Outcome outcome = Outcome::not_applied,
                                            std::string_view members = {});

// Adds the members in which clients of libSQL look for a problem's detail.
void explain_to_libsql(HttpResponse& problem);

// The error for a name that no database has, or none that the client may know of.
Error unknown_database(std::string_view name);

// Returns what is known about the transaction of a request that is refused before anything is
// looked up: with an Idempotency-Key, it may have been sent, and applied, before.
Outcome outcome_unseen(const HttpRequest& request);

// For a transaction that may have been sent before: an error that only says "not now" does not tell
// that it was never applied.
void doubt_if_retryable(Error& error);

}  // namespace quorate
