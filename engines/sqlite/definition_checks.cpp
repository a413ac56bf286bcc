#include "engines/sqlite/definition_checks.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>
#include <string_view>
#include <utility>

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

std::set<std::string> column_names(SQLite::Database& database, const std::string& table) {
  std::set<std::string> names;
  for (SQLite::Statement info = pragma(database, "table_xinfo", table); info.executeStep();)
    names.insert(lower_case(info.getColumn("name").getString()));
  return names;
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

// Renaming or dropping any column gives single quotes to all strings in the schema. Only with those
// does IN ('a' COLLATE NOCASE) use that collation.
Result<void> check_quoted_strings(SQLite::Database& database) {
  SQLite::Statement candidates(database,
                               "SELECT name, sql, type = 'index', tbl_name FROM main.sqlite_master "
                               "WHERE rootpage > 0 AND sql LIKE '%COLLATE%' AND sql LIKE '%\"%'");
  while (candidates.executeStep()) {
    if (!collates_quoted_string(candidates.getColumn(1).getText(),
                                candidates.getColumn(2).getInt() != 0,
                                column_names(database, candidates.getColumn(3).getString())))
      continue;
    return fail(
        ErrorCode::forbidden_sql,
        "The definition of " + candidates.getColumn(0).getString() +
            " has a string in double quotes beside IN and COLLATE, whose meaning SQLite may "
            "change later. Use single quotes.");
  }
  return {};
}

// See ChangeCapture::may_miscompute(). Within one row, applying the changes does not help.
Result<void> check_whole_reals(SQLite::Database& database) {
  SQLite::Statement candidates(database,
                               "SELECT name FROM main.sqlite_master WHERE rootpage > 0 AND "
                               "type = 'table' AND sql LIKE '%STORED%' AND (sql LIKE "
                               "'%REAL%' OR sql LIKE '%FLOA%' OR sql LIKE '%DOUB%')");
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

AlterCheck::AlterCheck(SQLite::Database& database, std::string table, std::string_view sql)
    : database_(database),
      table_(std::move(table)),
      change_(column_change_of(sql)),
      before_(read_definitions()) {}

AlterCheck::Definitions AlterCheck::read_definitions() const {
  Definitions found{.columns = column_names(database_, table_)};
  SQLite::Statement rows(database_,
                         "SELECT sql, type = 'index' FROM main.sqlite_master WHERE rootpage > 0 "
                         "AND tbl_name = ? COLLATE NOCASE");
  rows.bind(1, table_);
  while (rows.executeStep()) {
    const bool is_index = rows.getColumn(1).getInt() != 0;
    (is_index ? found.indexes.emplace_back() : found.table) = rows.getColumn(0).getString();
  }
  return found;
}

// What has been computed from a name stays as it is when the name begins or ceases to be a column.
Result<void> AlterCheck::check_names(const Definitions& with, const Definitions& without) {
  for (const std::string& name : with.columns) {
    if (without.columns.contains(name)) continue;
    const auto uses = [&](const Definitions& definitions) {
      const auto in_index = [&](const std::string& sql) {
        return computes_with_name(sql, true, name);
      };
      return computes_with_name(definitions.table, false, name) ||
             std::ranges::any_of(definitions.indexes, in_index);
    };
    // In some places, such as IN (true), these are constants even if a column has that name.
    const bool is_ambiguous = name == "true" || name == "false";
    if (!uses(without) && !(is_ambiguous && uses(with))) continue;
    return fail(ErrorCode::forbidden_sql,
                "This would change what " + name +
                    " means in an index or a generated column of the table. Drop that first.");
  }
  return {};
}

// SQLite adds and drops a column by editing the table's text, and does not look out for comments.
// One may swallow the primary key, for example.
Result<void> AlterCheck::check_parts(const Definitions& with, const Definitions& without) {
  std::vector<std::string> parts = parts_of_table(with.table);
  const std::vector<std::string> others = parts_of_table(without.table);
  const auto column = std::ranges::mismatch(parts, others).in1;
  const bool is_column =
      column != parts.end() && std::cmp_less_equal(column - parts.begin(), with.columns.size());
  if (is_column) parts.erase(column);
  if (is_column && parts == others && with.columns.size() == without.columns.size() + 1) return {};
  return fail(ErrorCode::forbidden_sql,
              "Because of a comment, SQLite would change more of the table than this column. Leave "
              "the comment out of the statement, or copy the rows to a new table.");
}

Result<void> AlterCheck::finish() const {
  const Definitions after = read_definitions();
  // The table was renamed.
  if (after.columns.empty()) return {};
  if (change_ != ColumnChange::none) {
    const bool adds = change_ == ColumnChange::add;
    if (auto kept = adds ? check_parts(after, before_) : check_parts(before_, after); !kept)
      return kept;
  }
  if (auto kept = check_names(after, before_); !kept) return kept;
  if (auto kept = check_names(before_, after); !kept) return kept;
  if (change_ != ColumnChange::add || columns_of(database_, table_).back() != kOrdinaryColumn)
    return {};
  TableShapes shapes(database_);
  const TableShape* const shape = shapes.find(table_);
  if (shape == nullptr) return {};
  const ColumnShape& added = shape->columns.back();
  SQLite::Statement row(database_,
                        "SELECT " + quoted(added.name) + " FROM main." + quorate::quoted(table_));
  if (!row.executeStep()) return {};
  if (added.is_required && row.getColumn(0).isNull())
    return fail(ErrorCode::forbidden_sql, "The column is NOT NULL, but its default is NULL.");
  if (!added.has_unfit_default) return {};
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
  if (auto fits = check_quoted_strings(database); !fits) return fits;
  return check_whole_reals(database);
}

Result<void> check_new_values(SQLite::Database& database, std::string_view definition) {
  // As an index, all of its text counts.
  const bool gives_cause =
      stores_built_json(definition, true) || collates_quoted_string(definition, true, {});
  if (gives_cause) return check_computed_values(database);
  const bool may_compute = creates_index(definition) || may_generate_columns(definition);
  return may_compute ? check_whole_reals(database) : Result<void>();
}

}  // namespace quorate
