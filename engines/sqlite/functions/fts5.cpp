#include "engines/sqlite/functions/fts5.hpp"

#include <SQLiteCpp/Exception.h>
#include <sqlite3.h>

#include "engines/sqlite/functions/bounded_snippet.hpp"

namespace quorate {
namespace {

// Null on failure.
fts5_api* find_fts5(sqlite3* database) {
  sqlite3_stmt* statement = nullptr;
  if (sqlite3_prepare_v2(database, "SELECT fts5(?1)", -1, &statement, nullptr) != SQLITE_OK)
    return nullptr;
  fts5_api* api = nullptr;
  sqlite3_bind_pointer(statement, 1, static_cast<void*>(&api), "fts5_api_ptr", nullptr);
  sqlite3_step(statement);
  sqlite3_finalize(statement);
  return api;
}

}  // namespace

void make_fts5_safe(sqlite3* database, RequestGuard& guard) {
  fts5_api* const fts5 = find_fts5(database);
  if (fts5 == nullptr) throw SQLite::Exception(database);
  const int code = fts5->xCreateFunction(fts5, "snippet", &guard, bounded_snippet, nullptr);
  if (code != SQLITE_OK) throw SQLite::Exception(database, code);
}

}  // namespace quorate
