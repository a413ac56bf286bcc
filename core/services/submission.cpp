#include "core/services/submission.hpp"

#include "core/wire/command_codec.hpp"

namespace quorate {

std::size_t size_of(const Transaction& transaction) {
  // The pointer is left out, so that a transaction meets the same limits on nodes of release 1.0.
  constexpr std::size_t kBareStatementBytes = sizeof(Statement) - sizeof(Statement::command);
  std::size_t bytes = sizeof(Submission) + transaction.id.size();
  if (transaction.key) bytes += transaction.key->key.size();
  for (const Statement& statement : transaction.statements) {
    bytes += kBareStatementBytes + statement.sql.size() + statement.rows.bytes().size() +
             parameter_bytes(statement.parameters);
    if (statement.command) bytes += command_bytes(*statement.command);
  }
  return bytes;
}

}  // namespace quorate
