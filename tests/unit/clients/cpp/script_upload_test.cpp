#include "clients/cpp/script_upload.hpp"

#include <doctest/doctest.h>

#include "base/util/error_reason.hpp"
#include "server/http/problem.hpp"

namespace quorate {
namespace {

Error after_script_upload(const Error& error) {
  return failure_by(JsonTree::parse(problem_response(error, "request").body)).error();
}

TEST_CASE("the failure of an uploaded script keeps its reason and line") {
  const Error error = after_script_upload(
      {.code = ErrorCode::sql_error, .message = "Bad.", .reason = ErrorReason::syntax, .line = 7});
  CHECK(error.reason == ErrorReason::syntax);
  CHECK(error.line == std::size_t{7});
  CHECK(error.outcome == Outcome::not_applied);
}

TEST_CASE("the failure of an uploaded script keeps its constraint") {
  const Error error =
      after_script_upload({.code = ErrorCode::constraint_failed,
                           .message = "Taken.",
                           .constraint = FailedConstraint{.kind = "unique", .table = "person"}});
  REQUIRE(error.constraint.has_value());
  CHECK(error.constraint->kind == "unique");
  CHECK(error.constraint->table == "person");
}

}  // namespace
}  // namespace quorate
