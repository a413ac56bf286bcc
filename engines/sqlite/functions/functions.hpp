// last_insert_rowid(), changes() and total_changes() for clients. They leave out what other
// transactions have done on the same connection. The first two fail if this one has given them no
// value; a session fills them in (base/sql/session_counters.hpp).
#pragma once

#include <cstdint>

struct sqlite3;

namespace quorate {

// What the functions know about the running transaction.
struct TransactionContext {
  void begin(sqlite3* database);

  // The connection's total when the transaction started.
  std::int64_t changes_before = 0;
  // An INSERT, UPDATE or DELETE has run, even if it has changed no row.
  bool has_changes = false;
};

// Installs the functions on the connection. `context` must outlive it. Throws SQLite::Exception.
void install_functions(sqlite3* database, TransactionContext& context);

// Returns 0 if the transaction has inserted nothing.
std::int64_t last_insert_id(sqlite3* database);

}  // namespace quorate
