// The calls of SQLite that the example needs. Another database would have others here.
#pragma once

#include <sqlite3.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/data/value.hpp"
#include "base/util/error.hpp"
#include "engines/common/parameter_binding.hpp"

namespace quorate {

struct CloseSqlite {
  void operator()(sqlite3* database) const { sqlite3_close_v2(database); }
  void operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }
};
using SqliteFile = std::unique_ptr<sqlite3, CloseSqlite>;

Result<SqliteFile> open_file(const std::string& path);
// What the last call that failed means to clients.
Error error_of(sqlite3* file);
// Runs SQL of the engine itself.
Result<void> run(sqlite3* file, const std::string& sql);

// A client's statement. Errors of open(): sql_error, forbidden_sql (whatever is no part of a
// transaction, or reaches for Quorate's own tables).
struct ClientStatement {
  static Result<ClientStatement> open(sqlite3* file, const std::string& sql);

  Result<void> bind(const std::vector<const Value*>& values) const;
  // Returns whether there is a row.
  Result<bool> step() const;
  Row row() const;

  std::unique_ptr<sqlite3_stmt, CloseSqlite> compiled;
  Placeholders placeholders;
  std::vector<std::string> columns;
  std::vector<std::string> types;
  bool only_reads = false;
  // Changes the schema.
  bool defines = false;
  bool inserts = false;
  // UPDATE or DELETE.
  bool looks_for_rows = false;
};

// Runs a statement of the engine itself. Returns its first row, or nothing if it has none.
Result<Row> first_row(sqlite3* file, const std::string& sql,
                      const std::vector<const Value*>& values);

// While it exists, statements end with statement_timeout as soon as `is_over` returns true.
class TimeLimit {
 public:
  TimeLimit(sqlite3* file, std::function<bool()> is_over);
  ~TimeLimit();
  TimeLimit(const TimeLimit&) = delete;
  TimeLimit& operator=(const TimeLimit&) = delete;

 private:
  sqlite3* const file_;
  const std::function<bool()> is_over_;
};

}  // namespace quorate
