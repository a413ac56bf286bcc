#include "base/util/error_reason.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace quorate {
namespace {

// In the order of ErrorReason.
constexpr auto kReasonNames = std::to_array<std::string_view>({"",
                                                               "syntax",
                                                               "several_statements",
                                                               "no_statement",
                                                               "unknown_column",
                                                               "datatype_mismatch",
                                                               "read_only",
                                                               "cancelled",
                                                               "",
                                                               "",
                                                               "unknown_database",
                                                               "database_exists",
                                                               "database_full",
                                                               "",
                                                               "pages_stale",
                                                               "pages_interrupted",
                                                               "database_replaced",
                                                               "database_owned",
                                                               "not_a_volume",
                                                               "database_is_volume",
                                                               "",
                                                               "volume_not_ready",
                                                               "attempt_refused"});

std::string line_prefix(std::size_t line) {
  return "Line " + std::to_string(line) + ": ";
}

}  // namespace

std::string_view to_string(ErrorReason reason) {
  // A later release may have sent it.
  const auto number = static_cast<std::size_t>(reason);
  return number < kReasonNames.size() ? kReasonNames.at(number) : "";
}

ErrorReason error_reason_named(std::string_view name) {
  const auto* const found = std::ranges::find(kReasonNames, name);
  return found == kReasonNames.end() ? ErrorReason::none
                                     : static_cast<ErrorReason>(found - kReasonNames.begin());
}

std::unexpected<Error> fail(ErrorCode code, ErrorReason reason, std::string message) {
  return fail(Error{.code = code, .message = std::move(message), .reason = reason});
}

void allow_for_earlier_attempt(Error& error) {
  if (error.outcome != Outcome::not_applied) return;
  error.outcome = Outcome::unknown;
  error.message += kEarlierAttempt;
  if (to_string(error.reason).empty()) error.reason = ErrorReason::attempt_refused;
}

void name_line(Error& error, std::size_t line) {
  error.message.insert(0, line_prefix(line));
  error.line = line;
}

std::optional<std::size_t> take_line(Error& error) {
  const std::optional<std::size_t> line = std::exchange(error.line, std::nullopt);
  if (line) error.message.erase(0, line_prefix(*line).size());
  return line;
}

}  // namespace quorate
