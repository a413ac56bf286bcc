#include "engines/sqlite/functions/functions.hpp"

#include <SQLiteCpp/Exception.h>
#include <sqlite3.h>

namespace quorate {
namespace {

// Arbitrary, since people do use 0 and the limits as ids.
constexpr sqlite3_int64 kNoRowId = -0x6d1f'83a4'5c07'e9b3;

TransactionContext& context_of(sqlite3_context* call) {
  return *static_cast<TransactionContext*>(sqlite3_user_data(call));
}

void last_insert_rowid(sqlite3_context* call, int, sqlite3_value**) {
  const sqlite3_int64 id = sqlite3_last_insert_rowid(sqlite3_context_db_handle(call));
  if (id != kNoRowId) return sqlite3_result_int64(call, id);
  sqlite3_result_error(call,
                       "last_insert_rowid() has no value, because this transaction has inserted no "
                       "row. Send the INSERT in the same transaction, or use its last_insert_id.",
                       -1);
}

// SQLite's own count belongs to an earlier transaction, until a statement or a trigger of this one
// has set it.
void changes(sqlite3_context* call, int, sqlite3_value**) {
  sqlite3* const database = sqlite3_context_db_handle(call);
  const TransactionContext& counters = context_of(call);
  if (counters.has_changes || sqlite3_total_changes64(database) != counters.changes_before)
    return sqlite3_result_int64(call, sqlite3_changes64(database));
  sqlite3_result_error(call,
                       "changes() has no value, because this transaction has run no INSERT, UPDATE "
                       "or DELETE. Send it in the same transaction, or use its rows_affected.",
                       -1);
}

void total_changes(sqlite3_context* call, int, sqlite3_value**) {
  const sqlite3_int64 total = sqlite3_total_changes64(sqlite3_context_db_handle(call));
  sqlite3_result_int64(call, total - context_of(call).changes_before);
}

}  // namespace

void TransactionContext::begin(sqlite3* database) {
  sqlite3_set_last_insert_rowid(database, kNoRowId);
  *this = {.changes_before = sqlite3_total_changes64(database)};
}

std::int64_t last_insert_id(sqlite3* database) {
  const sqlite3_int64 id = sqlite3_last_insert_rowid(database);
  return id == kNoRowId ? 0 : id;
}

void install_functions(sqlite3* database, TransactionContext& context) {
  using Function = void (*)(sqlite3_context*, int, sqlite3_value**);
  const auto install = [&](const char* name, int arguments, Function function) {
    // Innocuous like SQLite's own, so that triggers may use them.
    const int flags = SQLITE_UTF8 | SQLITE_INNOCUOUS;
    const int code = sqlite3_create_function_v2(database, name, arguments, flags, &context,
                                                function, nullptr, nullptr, nullptr);
    if (code != SQLITE_OK) throw SQLite::Exception(database, code);
  };
  context.begin(database);
  install("last_insert_rowid", 0, last_insert_rowid);
  install("changes", 0, changes);
  install("total_changes", 0, total_changes);
}

}  // namespace quorate
