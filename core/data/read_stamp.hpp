// Keeps the rows that are stored under an idempotency key from a user who may no longer read them.
// An outcome does not say which tables its transaction has read. So the second half of the
// transaction's id is a stamp: a digest of the first half and of the sender's permissions to read.
#pragma once

#include <algorithm>
#include <string>

#include "core/data/answers.hpp"
#include "core/runtime/executor.hpp"

namespace quorate {

// Returns the id with its second half replaced. A sender who may read everything needs no stamp.
inline Digest with_read_stamp(Digest id, const SharedValue<Rights>& rights) {
  if (!rights || rights->everywhere(Access::read)) return id;
  const auto letter = [](Access access) { return access == Access::none ? '-' : '+'; };
  std::string text = std::to_string(id.high) + letter(rights->others);
  for (const auto& [table, access] : rights->tables) {
    text.append(std::to_string(table.size())) += letter(access);
    for (const char c : table) text += lower_char(c);
  }
  return {.high = id.high, .low = digest_of(text).low};
}

// Draws the id for a transaction that has its rights already.
inline std::string new_transaction_id(Executor& executor, const Transaction& transaction) {
  const Digest id{.high = executor.random(), .low = executor.random()};
  return to_string(transaction.key ? with_read_stamp(id, transaction.rights) : id);
}

// Error: not_permitted with Outcome::applied, if the stored outcome has rows, and these permissions
// neither cover all tables nor read the same as those that the transaction was sent with.
inline Result<void> check_may_see(const WriteReceipt& stored, const SharedValue<Rights>& rights) {
  const Digest id = parse_digest(stored.transaction_id);
  const auto has_rows = [](const StatementResult& each) { return !each.rows.empty(); };
  if (std::ranges::none_of(stored.result.statements, has_rows) || with_read_stamp(id, rights) == id)
    return {};
  return fail(ErrorCode::not_permitted,
              "The transaction with this Idempotency-Key is committed. Do not run it again. Its "
              "rows are withheld, because your permissions to read have changed since.",
              Outcome::applied);
}

}  // namespace quorate
