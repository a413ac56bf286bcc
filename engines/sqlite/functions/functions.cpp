#include "engines/sqlite/functions/functions.hpp"

#include <SQLiteCpp/Exception.h>
#include <sqlite3.h>

namespace quorate {
namespace {

TransactionContext& context_of(sqlite3_context* call) {
  return *static_cast<TransactionContext*>(sqlite3_user_data(call));
}

// SQLite's own count is correct once the transaction has changed something. Until then, it belongs
// to an earlier transaction.
void changes(sqlite3_context* call, int, sqlite3_value**) {
  sqlite3* const database = sqlite3_context_db_handle(call);
  const bool none = sqlite3_total_changes64(database) == context_of(call).changes_before;
  sqlite3_result_int64(call, none ? 0 : sqlite3_changes64(database));
}

void total_changes(sqlite3_context* call, int, sqlite3_value**) {
  const sqlite3_int64 total = sqlite3_total_changes64(sqlite3_context_db_handle(call));
  sqlite3_result_int64(call, total - context_of(call).changes_before);
}

}  // namespace

void install_functions(sqlite3* database, TransactionContext& context) {
  using Function = void (*)(sqlite3_context*, int, sqlite3_value**);
  const auto install = [&](const char* name, int arguments, Function function) {
    // Innocuous like SQLite's own, so that triggers may use them.
    const int flags = SQLITE_UTF8 | SQLITE_INNOCUOUS;
    const int code = sqlite3_create_function_v2(database, name, arguments, flags, &context,
                                                function, nullptr, nullptr, nullptr);
    if (code != SQLITE_OK) throw SQLite::Exception(database, code);
  };
  install("changes", 0, changes);
  install("total_changes", 0, total_changes);
}

}  // namespace quorate
