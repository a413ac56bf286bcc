#include "engines/sqlite/definition_checks.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>
#include <string_view>

#include "engines/sqlite/pragmas.hpp"
#include "engines/sqlite/statement_text.hpp"
#include "engines/sqlite/table_shape.hpp"

namespace quorate {
namespace {

// Returns the kinds of the table's columns, as in pragmas.hpp.
std::vector<int> columns_of(SQLite::Database& database, const std::string& table) {
  std::vector<int> kinds;
  for (SQLite::Statement info = pragma(database, "table_xinfo", table); info.executeStep();)
    kinds.push_back(info.getColumn("hidden").getInt());
  return kinds;
}

// Returns the instructions that build the table's indexes, in alphabetical order and without their
// operands, except for the names of functions.
std::vector<std::string> index_instructions(SQLite::Database& database, const std::string& table) {
  std::vector<std::string> instructions;
  for (SQLite::Statement list = pragma(database, "index_list", table); list.executeStep();) {
    // It has no expressions, and may hold all columns.
    if (list.getColumn("origin").getString() == "pk") continue;
    SQLite::Statement program(
        database, "EXPLAIN REINDEX main." + quorate::quoted(list.getColumn("name").getString()));
    while (program.executeStep()) {
      const std::string name = program.getColumn("opcode").getString();
      instructions.push_back(name == "PureFunc" ? program.getColumn("p4").getString() : name);
    }
  }
  std::ranges::sort(instructions);
  return instructions;
}

// Ignores errors. If a limit is reached, the guard knows.
void compile(SQLite::Database& database, RequestGuard& guard, const std::string& sql) {
  const RequestGuard::Scope counted(guard);
  sqlite3_stmt* statement = nullptr;
  sqlite3_prepare_v2(database.getHandle(), sql.c_str(), -1, &statement, nullptr);
  sqlite3_finalize(statement);
}

Result<void> check_virtual_columns(SQLite::Database& database, RequestGuard& guard) {
  // An expression has up to 1,000 levels, and SQLite puts that of a VIRTUAL column in its place. It
  // allocates nothing meanwhile, so the guard cannot stop it.
  constexpr std::ptrdiff_t kFewVirtualColumns = 8;
  constexpr std::size_t kMaxTokens = 12'000;
  SQLite::Statement candidates(database,
                               "SELECT name, sql FROM main.sqlite_master WHERE rootpage > 0 AND "
                               "type = 'table' AND sql LIKE '%AS%(%AS%(%'");
  while (candidates.executeStep()) {
    const std::string table = candidates.getColumn(0).getString();
    const auto virtual_columns = std::ranges::count(columns_of(database, table), kVirtualColumn);
    if (virtual_columns > kFewVirtualColumns &&
        count_tokens(candidates.getColumn(1).getText()) > kMaxTokens) {
      return fail(ErrorCode::limit_exceeded,
                  "The definition of " + table + " is too long for so many VIRTUAL columns.");
    }
    if (virtual_columns > 1)
      compile(database, guard, "SELECT * FROM main." + quorate::quoted(table));
  }
  return {};
}

// For a value that a JSON function has just returned, json_array() and the like build something
// else than for the same text.
Result<void> check_built_json(SQLite::Database& database) {
  SQLite::Statement candidates(database,
                               "SELECT name, sql, type = 'index' FROM main.sqlite_master WHERE "
                               "rootpage > 0 AND sql LIKE '%json%'");
  while (candidates.executeStep()) {
    const bool is_index = candidates.getColumn(2).getInt() != 0;
    if (!stores_built_json(candidates.getColumn(1).getText(), is_index)) continue;
    return fail(ErrorCode::forbidden_sql,
                (is_index ? "The index " : "A generated column of ") +
                    candidates.getColumn(0).getString() +
                    " builds JSON, which SQLite does not always do the same way for the same row. "
                    "Build it in a view or a trigger, or join the values with quote() and ||.");
  }
  return {};
}

// See ChangeCapture::may_miscompute(). Within one row, applying the changes does not help.
Result<void> check_whole_reals(SQLite::Database& database) {
  SQLite::Statement candidates(database,
                               "SELECT name FROM main.sqlite_master WHERE rootpage > 0 AND "
                               "type = 'table' AND sql LIKE '%STORED%'");
  TableShapes shapes(database);
  while (candidates.executeStep()) {
    const std::string table = candidates.getColumn(0).getString();
    const TableShape* const shape = shapes.find(table);
    if (shape == nullptr || !shape->has_generated_real || !shape->has_stored_number ||
        !shape->has_computed_index)
      continue;
    return fail(ErrorCode::forbidden_sql,
                "The table " + table +
                    " has a generated column of type REAL, a STORED column of another type, and an "
                    "index that computes something, which SQLite cannot keep consistent. Make that "
                    "STORED column VIRTUAL, REAL or TEXT.");
  }
  return {};
}

}  // namespace

AlterCheck::AlterCheck(SQLite::Database& database, std::string table)
    : database_(database),
      table_(std::move(table)),
      columns_(columns_of(database, table_).size()),
      instructions_(index_instructions(database, table_)) {}

Result<void> AlterCheck::finish() const {
  const std::vector<int> columns = columns_of(database_, table_);
  // The table was renamed, or has lost a column.
  if (columns.size() < columns_) return {};
  // An index may use rowid, true or "text" as long as no column has that name.
  if (index_instructions(database_, table_) != instructions_) {
    return fail(ErrorCode::forbidden_sql, "An index of " + table_ +
                                              " uses the column's new name for something else. "
                                              "Drop the index first, or choose another name.");
  }
  if (columns.size() == columns_ || columns.back() != kOrdinaryColumn) return {};
  TableShapes shapes(database_);
  const TableShape* const shape = shapes.find(table_);
  if (shape == nullptr || !shape->columns.back().has_unfit_default) return {};
  if (!SQLite::Statement(database_, "SELECT 1 FROM main." + quorate::quoted(table_)).executeStep())
    return {};
  return fail(ErrorCode::forbidden_sql,
              "The default does not have the column's type, so SQLite would give wrong values to "
              "the rows that are there. For example, write '1' instead of true for TEXT, and "
              "give a large number a decimal point for REAL.");
}

Result<void> check_compilable(SQLite::Database& database, RequestGuard& guard,
                              std::string_view definition) {
  if (may_generate_columns(definition)) {
    if (auto fits = check_virtual_columns(database, guard); !fits) return fits;
  }
  if (guard.refusal()) return std::unexpected(*guard.refusal());
  return {};
}

Result<void> check_computed_values(SQLite::Database& database) {
  if (auto fits = check_built_json(database); !fits) return fits;
  return check_whole_reals(database);
}

}  // namespace quorate
