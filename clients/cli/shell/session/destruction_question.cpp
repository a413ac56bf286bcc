#include "clients/cli/shell/session/destruction_question.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iostream>
#include <set>

#include "base/util/quoting.hpp"

namespace quorate {
namespace {

using DestructionKind = DestructiveSql::Kind;

// Counting more would keep the user waiting.
constexpr std::uint64_t kMaxCountedRows = 1'000'000;

// Each returns the name of a table as the dependencies have it, or no row.
constexpr const char* kSqliteTableName = R"(
  SELECT name FROM sqlite_schema WHERE type IN ('table', 'view') AND name = ? COLLATE NOCASE)";
constexpr const char* kPostgresTableName = R"(
  SELECT found::text FROM to_regclass(CAST(? AS text)) AS found WHERE found IS NOT NULL)";

// Each returns a dependent, the table that it depends on, and "view" or the action on DELETE.
constexpr const char* kSqliteDependencies = R"(
  SELECT DISTINCT child.name, parent.name, reference.on_delete
  FROM sqlite_schema AS child, pragma_foreign_key_list(child.name) AS reference,
    sqlite_schema AS parent
  WHERE child.type = 'table' AND child.sql LIKE '%REFERENCES%' AND parent.type = 'table'
    AND parent.name = reference."table" COLLATE NOCASE
  ORDER BY 1, 2, 3)";
constexpr const char* kPostgresDependencies = R"(
  SELECT conrelid::regclass::text, confrelid::regclass::text,
    CASE confdeltype WHEN 'c' THEN 'CASCADE' WHEN 'n' THEN 'SET NULL' WHEN 'd' THEN 'SET DEFAULT'
      WHEN 'r' THEN 'RESTRICT' ELSE 'NO ACTION' END
  FROM pg_constraint WHERE contype = 'f'
  UNION
  SELECT ev_class::regclass::text, refobjid::regclass::text, 'view'
  FROM pg_depend JOIN pg_rewrite ON pg_rewrite.oid = objid
  WHERE classid = 'pg_rewrite'::regclass AND refclassid = 'pg_class'::regclass
    AND rulename = '_RETURN' AND refobjid <> ev_class
  ORDER BY 1, 2, 3)";

Result<JsonTree> look_up_rows(ShellSession& session, const std::string& sql,
                              const JsonTree& parameters = JsonTree::array()) {
  const Result<JsonTree> response =
      session.server.send("POST", "/v1/query", {{"sql", sql}, {"params", parameters}});
  if (!response) return fail(response);
  return response->value("rows", JsonTree::array());
}

// Leaves out those that certainly do not exist.
std::vector<std::string> existing_tables(ShellSession& session, const DestructiveSql& statement) {
  const bool is_sqlite = session.dialect == SqlDialect::sqlite;
  std::vector<std::string> tables;
  for (const std::string& table : statement.tables) {
    const Result<JsonTree> rows = look_up_rows(
        session, is_sqlite ? kSqliteTableName : kPostgresTableName, JsonTree::array({table}));
    if (!rows)
      tables.push_back(table);
    else if (!rows->empty())
      tables.push_back(rows->at(0).at(0).get<std::string>());
  }
  return tables;
}

void print_row_count(ShellSession& session, const std::string& table) {
  const Result<JsonTree> rows = look_up_rows(
      session, fmt::format("SELECT count(*) FROM (SELECT 1 FROM {} LIMIT {}) AS counted",
                           session.dialect == SqlDialect::sqlite ? quoted_name(table) : table,
                           kMaxCountedRows + 1));
  if (!rows) return;
  const auto count = rows->at(0).at(0).get<std::uint64_t>();
  std::cout << on_one_line(table) << " has " << (count > kMaxCountedRows ? "more than " : "")
            << rows_text(std::min(count, kMaxCountedRows)) << ".\n";
}

struct DependentEffect {
  // Follows the name of the dependent. Empty if the statement does not concern it.
  std::string text = {};
  // Whether the statement continues to the dependents of this one.
  bool spreads = false;
};

DependentEffect effect_on_dependent(const DestructiveSql& statement, const std::string& action,
                                    const std::string& parent) {
  const bool is_drop = statement.kind == DestructionKind::drop_table;
  if (action == "view") {
    if (!is_drop || !statement.has_cascade) return {};
    return {.text = "is dropped too (a view of " + parent + ")", .spreads = true};
  }
  if (is_drop && statement.has_cascade) return {.text = "loses its foreign key to " + parent};
  if (statement.has_cascade)
    return {.text = "is emptied too (it refers to " + parent + ")", .spreads = true};
  if (statement.kind == DestructionKind::truncate) return {};
  const std::string key = parent + " (ON DELETE " + action + ")";
  if (is_drop) return {.text = "refers to " + key};
  if (action == "CASCADE") return {.text = "loses its rows that refer to " + key, .spreads = true};
  if (action.starts_with("SET")) return {.text = "changes its rows that refer to " + key};
  return {};
}

void print_dependents(ShellSession& session, const DestructiveSql& statement,
                      std::vector<std::string> reached) {
  const bool is_sqlite = session.dialect == SqlDialect::sqlite;
  const Result<JsonTree> dependencies =
      look_up_rows(session, is_sqlite ? kSqliteDependencies : kPostgresDependencies);
  if (!dependencies) {
    std::cout << "Cannot tell which other tables are affected: "
              << on_one_line(dependencies.error().message) << "\n";
    return;
  }
  const std::set<std::string> named(reached.begin(), reached.end());
  for (std::size_t i = 0; i < reached.size(); ++i) {
    for (const JsonTree& row : *dependencies) {
      const auto child = row.at(0).get<std::string>();
      if (row.at(1) != reached[i] || named.contains(child)) continue;
      const DependentEffect effect =
          effect_on_dependent(statement, row.at(2).get<std::string>(), reached[i]);
      if (!effect.text.empty()) std::cout << on_one_line(child + " " + effect.text) << ".\n";
      if (effect.spreads && std::ranges::count(reached, child) == 0) reached.push_back(child);
    }
  }
}

std::string question_about(const DestructiveSql& statement, const std::vector<std::string>& names) {
  const std::string tables = fmt::format("{}", fmt::join(names, ", "));
  switch (statement.kind) {
    case DestructionKind::update: return "This UPDATE has no WHERE. Apply it to every row?";
    case DestructionKind::delete_rows: return "This DELETE has no WHERE. Apply it to every row?";
    case DestructionKind::truncate: return fmt::format("Delete all rows of {}?", tables);
    case DestructionKind::drop_table: return fmt::format("Drop {}, with all rows?", tables);
    case DestructionKind::drop_column:
      return fmt::format("Drop {} from {}, with all values{}?", fmt::join(statement.columns, ", "),
                         tables, statement.has_cascade ? " and dependent objects" : "");
    case DestructionKind::drop_dependents: break;
  }
  return "This DROP also removes all dependent objects, with their data. Run it?";
}

}  // namespace

bool confirm_destruction(ShellSession& session, const DestructiveSql& statement) {
  const std::vector<std::string> tables = existing_tables(session, statement);
  const bool is_delete = statement.kind == DestructionKind::delete_rows;
  if (tables.empty() && !statement.tables.empty() && !is_delete) return true;
  for (const std::string& table : tables) print_row_count(session, table);
  if (!tables.empty() && statement.kind != DestructionKind::drop_column)
    print_dependents(session, statement, tables);
  std::cout.flush();
  return !session.server.is_cancelled &&
         session.confirm(on_one_line(question_about(statement, tables)));
}

}  // namespace quorate
