#include "clients/cpp/problem_particulars.hpp"

#include "base/util/error_reason.hpp"

namespace quorate {

ErrorCode code_of(const JsonTree& problem, long status) {
  for (int code = 0; code <= static_cast<int>(ErrorCode::internal); ++code) {
    if (problem.value("code", "") == to_string(static_cast<ErrorCode>(code)))
      return static_cast<ErrorCode>(code);
  }
  return status == 404 ? ErrorCode::not_found : ErrorCode::malformed_request;
}

void copy_particulars(const JsonTree& problem, Error& error) {
  error.params_index = json_count(problem, "params_index");
  error.line = json_count(problem, "line");
  error.reason = error_reason_named(json_text(problem, "reason"));
  if (const std::string kind = json_text(problem, "constraint"); !kind.empty())
    error.constraint = FailedConstraint{.kind = kind, .table = json_text(problem, "table")};
}

}  // namespace quorate
