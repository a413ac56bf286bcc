// Tells apart errors of one code, so that no code has to search a message. Reasons travel between
// nodes by number, and to clients by name: add new ones at the end.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/util/error.hpp"

namespace quorate {

enum class ErrorReason : std::uint8_t {
  // The code says all that is known.
  none,
  // The SQL cannot be parsed.
  syntax,
  // The SQL text has several statements where one is expected.
  several_statements,
  // The SQL text is empty, or has only comments.
  no_statement,
  // The statement names a column that does not exist.
  unknown_column,
  // A row id or a LIMIT is not an integer.
  datatype_mismatch,
  // The statement writes, in a transaction that may only read.
  read_only,
  // The user has interrupted a command.
  cancelled,
  // The sender of a continuation does not hold the write lock. See core/data/write_lock_steps.hpp.
  lock_lost,
  // The transaction that a continuation names has ended, or is at another progress.
  transaction_not_open,
  // There is no such database, or not any more.
  unknown_database,
  // Another database has that name.
  database_exists,
  // The write would make a database larger than its limit.
  database_full,
  // The node cannot serve this database at the moment, but soon may. The coordinator retries.
  database_not_open,
  // The pages were built on others than the database has now.
  pages_stale,
  // The parts of a commit of pages must be sent again, from the first.
  pages_interrupted,
  // The database was restored, or belongs to another cluster, since its pages were read.
  database_replaced,
  // An exclusive mount is the only one that may write to the database.
  database_owned,
  // The request is for a volume, and the database is none that this release can use.
  not_a_volume,
  // The database is a volume, which only its owner's commits change.
  database_is_volume,
  // A copy has lost the users and tokens, and has no other fault.
  accounts_lost,
  // As the volume and its hosts are, it cannot be moved or restored.
  volume_not_ready,
  // This attempt was not applied. Only an earlier one with its idempotency key may be.
  attempt_refused,
};

// Ends the message of an error whose outcome is unknown for the sake of an earlier attempt.
inline constexpr std::string_view kEarlierAttempt =
    " If there was an earlier attempt, it may have been applied.";

// For the refusal of a request with an idempotency key: makes not_applied unknown.
void allow_for_earlier_attempt(Error& error);

// Returns the snake_case name that clients see. Empty for `none`, and for the reasons that the
// server handles itself.
std::string_view to_string(ErrorReason reason);
// Returns `none` for a name that this release does not know.
ErrorReason error_reason_named(std::string_view name);

std::unexpected<Error> fail(ErrorCode code, ErrorReason reason, std::string message);

// Sets Error::line, and puts "Line 7: " before the message.
void name_line(Error& error, std::size_t line);
// Reverses name_line(), for a caller that counts lines differently. Returns the line, if any.
std::optional<std::size_t> take_line(Error& error);

}  // namespace quorate
