// A series is many transactions with the same statement, sent as one Transaction: see
// Transaction::is_series. It succeeds only if each of them does, and then has a StatementResult for
// each. Its sender must hold back what has to run after it, until it has the outcome.
#pragma once

#include <cstddef>
#include <vector>

#include "protocol/sql/transaction.hpp"

namespace quorate {

inline std::size_t transactions_in(const Transaction& transaction) {
  return transaction.is_series ? transaction.statements.front().rows.count() : 1;
}

// Gives one transaction's parameters the values of a row, which must have as many.
inline void set_values(Parameters& parameters, const std::vector<ValueView>& row) {
  auto value = row.begin();
  for (Value& each : parameters.positional) each = to_value(*value++);
  for (auto& [name, each] : parameters.named) each = to_value(*value++);
}

// Whether the error of a series is that of each transaction in it. Otherwise none of them has been
// applied, and each has to be sent by itself.
inline bool holds_for_each(const Error& error) {
  return error.outcome == Outcome::unknown ||
         (is_retryable(error.code) && error.code != ErrorCode::disk_full);
}

}  // namespace quorate
