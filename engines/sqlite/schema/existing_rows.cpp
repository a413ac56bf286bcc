#include "engines/sqlite/schema/existing_rows.hpp"

#include <SQLiteCpp/Statement.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/sql/sql_lexer.hpp"
#include "base/sql/table_constraints.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/connection/authorizer.hpp"
#include "engines/sqlite/schema/indexes.hpp"
#include "engines/sqlite/schema/reference_terms.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {
namespace {

constexpr int kLongestShownKey = 100;

// Returns the key of the first row that `rows` has, as in "id = 7". `rows` begins with FROM.
std::optional<std::string> name_first_row(SQLite::Database& database, const std::string& table,
                                          const std::string& rows) {
  ParentColumns columns = parent_columns(database, table);
  for (const char* const name : kRowIdNames) {
    if (columns.by_place_in_key.empty() && !columns.by_name.contains(name))
      columns.by_place_in_key[0] = name;
  }
  std::string key = columns.by_place_in_key.empty() ? "'no key'" : "''";
  for (const auto& [place, name] : columns.by_place_in_key) {
    key += " || " + quoted_text((place == 0 ? "" : " and ") + name + " = ") + " || substr(quote(" +
           quoted_name(name) + "), 1, " + std::to_string(kLongestShownKey) + ")";
  }
  SQLite::Statement first(database, "SELECT " + key + rows + " LIMIT 1");
  if (!first.executeStep()) return std::nullopt;
  return first.getColumn(0).getString();
}

std::optional<std::string> name_row_where(SQLite::Database& database, const std::string& table,
                                          const std::string& condition) {
  return name_first_row(database, table,
                        " FROM main." + quoted_name(table) + " WHERE " + condition);
}

std::unexpected<Error> unfit_row(const std::string& what, FailedConstraint constraint) {
  return fail(Error{.code = ErrorCode::constraint_failed,
                    .message = what + ". Update or delete such rows first.",
                    .constraint = std::move(constraint)});
}

Result<void> check_condition(SQLite::Database& database, const std::string& table,
                             const std::string& expression, const std::string& is_unfit) {
  const std::optional<std::string> row = name_row_where(database, table, is_unfit);
  if (!row) return {};
  return unfit_row("CHECK constraint failed: the row of " + table + " with " + *row +
                       " does not satisfy " + expression,
                   {.kind = "check", .table = table});
}

// Returns the digits without leading zeros if the text is a whole number, such as " -012.0".
std::optional<std::string_view> digits_of_whole_number(std::string_view text) {
  constexpr std::string_view kSpaces = " \t\n\v\f\r";
  const auto skip = [&text](std::string_view characters) {
    const std::string_view skipped = text.substr(0, text.find_first_not_of(characters));
    text.remove_prefix(skipped.size());
    return skipped;
  };
  skip(kSpaces);
  if (skip("+-").size() > 1) return std::nullopt;
  skip("0");
  const std::string_view digits = skip("0123456789");
  if (skip(".").size() > 1) return std::nullopt;
  skip("0");
  skip(kSpaces);
  return text.empty() && !digits.empty() ? std::optional(digits) : std::nullopt;
}

std::string digits_of_real(double real) {
  std::array<char, std::numeric_limits<double>::max_exponent10 + 1> digits{};
  char* const begin = digits.data();
  return {
      begin,
      std::to_chars(begin, begin + digits.size(), std::abs(real), std::chars_format::fixed, 0).ptr};
}

struct OrphanQuery {
  std::string child;
  std::string parent;
  // Begins with FROM.
  std::string rows;
};

void add_orphan_queries(SQLite::Database& database, const std::string& child,
                        const std::string& parent, std::vector<OrphanQuery>& queries) {
  // A view has no key, and compiling it may fail.
  const bool exists = is_main_table(database, parent);
  const ParentColumns columns = exists ? parent_columns(database, parent) : ParentColumns{};
  for (const auto& [id, terms] : references_to(database, child, parent, columns)) {
    std::string rows = " FROM main." + quoted_name(child) + " c WHERE " + terms.refers;
    if (exists) {
      rows.append(" AND NOT EXISTS (SELECT 1 FROM main.").append(quoted_name(parent));
      rows.append(" p WHERE ").append(terms.matches).append(")");
    }
    queries.push_back({.child = child, .parent = parent, .rows = std::move(rows)});
  }
}

std::vector<OrphanQuery> orphan_queries(SQLite::Database& database, const std::string& table) {
  std::set<std::string> parents;
  for (SQLite::Statement keys = pragma(database, "foreign_key_list", table); keys.executeStep();)
    parents.insert(keys.getColumn("table").getString());
  std::vector<OrphanQuery> queries;
  for (const std::string& parent : parents) {
    // check_cluster_names() refuses it.
    if (!is_cluster_object(parent.c_str())) add_orphan_queries(database, table, parent, queries);
  }
  for (const ListedTable& child : list_tables(database.getHandle())) {
    if (child.type == "table" && !equal_ignoring_case(child.name, table))
      add_orphan_queries(database, child.name, table, queries);
  }
  return queries;
}

std::int64_t count_orphans(SQLite::Database& database, const OrphanQuery& query) {
  return database.execAndGet("SELECT count(*)" + query.rows).getInt64();
}

}  // namespace

Result<void> check_no_nulls(SQLite::Database& database, const std::string& table,
                            const std::string& column) {
  const auto row = name_row_where(database, table, quoted_name(column) + " IS NULL");
  if (!row) return {};
  return unfit_row(
      "NOT NULL constraint failed: " + table + "." + column + " is NULL in the row with " + *row,
      {.kind = "not_null", .table = table, .columns = {column}});
}

Result<void> check_none_rounded(SQLite::Database& database, const std::string& table,
                                const std::string& column, const std::string& type) {
  const std::string name = quoted_name(column);
  // A real holds every number of up to 15 digits.
  SQLite::Statement values(database, "SELECT " + name + ", CAST(" + name + " AS " +
                                         (type == "REAL" ? "REAL" : "NUMERIC") + ") FROM main." +
                                         quoted_name(table) + " WHERE typeof(" + name +
                                         ") IN ('text', 'integer') AND length(" + name + ") > 15");
  while (values.executeStep()) {
    const SQLite::Column converted = values.getColumn(1);
    if (converted.isInteger()) continue;
    const bool is_text = values.getColumn(0).isText();
    const std::string value = values.getColumn(0).getString();
    const std::optional<std::string_view> digits = digits_of_whole_number(value);
    if (!digits || *digits == digits_of_real(converted.getDouble())) continue;
    const std::optional<std::string> row = name_row_where(
        database, table, name + " COLLATE BINARY = " + (is_text ? quoted_text(value) : value));
    std::string what = "The new type of " + table;
    what.append(".").append(column).append(" would round the whole number ");
    what.append(value, 0, kLongestShownKey)
        .append(" in the row with ")
        .append(row.value_or("no key"));
    return unfit_row(what, {.kind = "type", .table = table, .columns = {column}});
  }
  return {};
}

std::vector<std::string> conditions_that_hold(SQLite::Database& database, const std::string& table,
                                              std::string_view before, std::string_view after) {
  const std::vector<std::string_view> kept = check_expressions_of(after);
  std::vector<std::string> expressions;
  for (const std::string_view each : check_expressions_of(before)) {
    if (std::ranges::count(kept, each) != 0 &&
        !name_row_where(database, table, "NOT " + std::string(each)))
      expressions.emplace_back(each);
  }
  return expressions;
}

Result<void> check_conditions(SQLite::Database& database, const std::string& table,
                              const std::vector<std::string>& expressions) {
  for (const std::string& expression : expressions) {
    if (auto fits = check_condition(database, table, expression, "NOT " + expression); !fits)
      return fits;
  }
  return {};
}

Result<void> check_added_constraint(SQLite::Database& database, std::string_view statement) {
  SqlLexer lexer(statement);
  if (!lexer.next().is("ALTER") || !lexer.next().is("TABLE")) return {};
  std::string table = unquoted(lexer.next().text);
  SqlToken verb = lexer.next();
  if (verb.is(".")) {
    if (!equal_ignoring_case(table, "main")) return {};
    table = unquoted(lexer.next().text);
    verb = lexer.next();
  }
  SqlToken word = lexer.next();
  if (verb.is("ADD") && (word.is("CONSTRAINT") || word.is("CHECK"))) {
    const std::vector<std::string_view> checks = check_expressions_of(statement);
    if (checks.empty()) return {};
    // Here, unlike in a write, SQLite also refuses a result of NULL.
    const std::string expression(checks.front());
    return check_condition(database, table, expression, expression + " IS NOT TRUE");
  }
  if (word.is("COLUMN")) word = lexer.next();
  if (!verb.is("ALTER") || !lexer.next().is("SET")) return {};
  return check_no_nulls(database, table, unquoted(word.text));
}

TableReferences::TableReferences(SQLite::Database& database, std::string table)
    : table_(std::move(table)) {
  for (const OrphanQuery& query : orphan_queries(database, table_))
    orphans_[to_lower(query.rows)] = count_orphans(database, query);
}

Result<void> TableReferences::check_none_broken(SQLite::Database& database) const {
  for (const OrphanQuery& query : orphan_queries(database, table_)) {
    const auto known = orphans_.find(to_lower(query.rows));
    if (known == orphans_.end() || count_orphans(database, query) <= known->second) continue;
    const std::optional<std::string> row = name_first_row(database, query.child, query.rows);
    if (!row) continue;
    return unfit_row("FOREIGN KEY constraint failed: the row of " + query.child + " with " + *row +
                         " would refer to a missing one of " + query.parent,
                     {.kind = "foreign_key", .table = query.child});
  }
  return {};
}

}  // namespace quorate
