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
  const auto number = [&problem](const char* name) -> std::optional<std::size_t> {
    if (!problem.value(name, JsonTree()).is_number_unsigned()) return std::nullopt;
    return problem[name].get<std::size_t>();
  };
  const auto text = [&problem](const char* name) {
    return problem.value(name, JsonTree()).is_string() ? problem[name].get<std::string>() : "";
  };
  error.params_index = number("params_index");
  error.line = number("line");
  error.reason = error_reason_named(text("reason"));
  if (!text("constraint").empty())
    error.constraint = FailedConstraint{.kind = text("constraint"), .table = text("table")};
}

}  // namespace quorate
