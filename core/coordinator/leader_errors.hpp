// What a request is told when it finds no leader, and what a leader's error proves.
#pragma once

#include "base/util/error_reason.hpp"

namespace quorate {

inline Error no_leader() {
  return {.code = ErrorCode::no_leader, .message = "No leader was found before the deadline."};
}

inline Error unanswered() {
  return {.code = ErrorCode::leadership_lost,
          .message =
              "The leader did not respond before the deadline. The change may have been applied.",
          .outcome = Outcome::unknown};
}

inline Error two_leaders_lost(Outcome outcome) {
  return {.code = ErrorCode::leadership_lost,
          .message =
              "Two leaders in a row failed while they had this request. It may be the cause, so "
              "it was not sent to a third.",
          .outcome = outcome};
}

inline Error server_stopping() {
  return {.code = ErrorCode::shutting_down, .message = "The server is stopping."};
}

inline bool is_no_leader(const Error& error) {
  return error.code == ErrorCode::no_leader || error.code == ErrorCode::leadership_lost;
}

// Whether a leader that refuses with this code has first checked that no earlier copy was applied.
inline bool is_conclusive(ErrorCode code) {
  return !is_retryable(code) && !is_database_failure(code) && code != ErrorCode::replica_mismatch &&
         code != ErrorCode::internal;
}

// Whether a read that has failed like this starts over, because its replica is being replaced.
inline bool must_read_again(const Error& error) {
  return error.code == ErrorCode::quarantined || error.reason == ErrorReason::database_not_open;
}

}  // namespace quorate
