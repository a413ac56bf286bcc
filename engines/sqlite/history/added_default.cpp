#include "engines/sqlite/history/added_default.hpp"

#include <SQLiteCpp/Database.h>

#include <array>

#include "engines/sqlite/base/raw_statement.hpp"

namespace quorate {

// SQLite has one static NULL for values that do not exist. A stored NULL has an address of its own.
bool is_absent_from_row(const sqlite3_value* value) {
  return value == sqlite3_column_value(nullptr, 0);
}

Value read_added_default(const std::string& sql, Affinity affinity) {
  constexpr std::array kTypeOfAffinity{"INTEGER", "TEXT", "BLOB", "REAL", "NUMERIC"};
  SQLite::Database scratch(":memory:", SQLite::OPEN_READWRITE);
  scratch.exec("CREATE TABLE t (old); INSERT INTO t VALUES (0)");
  const std::string add = std::string("ALTER TABLE t ADD added ") +
                          kTypeOfAffinity.at(static_cast<std::size_t>(affinity)) + " DEFAULT ";
  // The pragma leaves out the parentheses of an expression, and a bare word must not get any.
  if (scratch.tryExec(add + "(" + sql + "\n)") != SQLITE_OK) scratch.exec(add + sql);
  RawStatement row(scratch.getHandle(), "SELECT added FROM t");
  row.step();
  return to_value(row.column(0));
}

}  // namespace quorate
