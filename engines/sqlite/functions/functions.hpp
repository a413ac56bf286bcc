// changes() and total_changes() for client transactions. They leave out what other transactions
// have changed on the same connection. (last_insert_rowid() is SQLite's own; it is set to 0 at the
// start of each transaction.)
#pragma once

#include <cstdint>

struct sqlite3;

namespace quorate {

// What the functions know about the running transaction.
struct TransactionContext {
  // The connection's total when the transaction started.
  std::int64_t changes_before = 0;
};

// Installs the functions on the connection. `context` must outlive it. Throws SQLite::Exception.
void install_functions(sqlite3* database, TransactionContext& context);

}  // namespace quorate
