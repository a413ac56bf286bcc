#include "clients/cli/migrations/migration_history.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <span>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "clients/cli/migrations/foreign_history.hpp"
#include "clients/cli/migrations/migration_versions.hpp"

namespace quorate {
namespace {

constexpr std::array kToolTables{kDefaultHistoryTable,   "goose_db_version",
                                 "_sqlx_migrations",     "flyway_schema_history",
                                 "_prisma_migrations",   "__diesel_schema_migrations",
                                 "__drizzle_migrations", "d1_migrations",
                                 "gorp_migrations",      "atlas_schema_revisions"};

constexpr const char* kNoBaseline = "none";

// Only a history that began with an adoption has this column, and only such a one adopts more. The
// versions in a tool's table may be another application's otherwise.
constexpr const char* kAdoptedColumn = "adopted_from";

Result<JsonTree> select_all(ApiClient& server, const std::string& source) {
  return server.send("POST", "/v1/query", {{"sql", "SELECT * FROM " + source}});
}

std::optional<std::size_t> column_place(const JsonTree& result, std::string_view name) {
  const JsonTree& columns = result["columns"];
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (columns[i] == name) return i;
  }
  return std::nullopt;
}

// Returns nullopt if the table is not Quorate's.
std::optional<std::map<std::string, std::string>> digests_in(const JsonTree& result) {
  const auto name = column_place(result, "name");
  const auto digest = column_place(result, "digest");
  if (!name || !digest) return std::nullopt;
  std::map<std::string, std::string> digests;
  for (const JsonTree& row : result["rows"]) {
    if (!row[*name].is_string() || !row[*digest].is_string()) return std::nullopt;
    digests[row[*name]] = row[*digest];
  }
  return digests;
}

// Returns the contents of those of the tables that exist, by name in lower case.
Result<std::map<std::string, JsonTree>> read_tables(ApiClient& server, SqlDialect dialect,
                                                    const std::vector<std::string>& wanted) {
  const Result<JsonTree> listed = server.send("GET", "/v1/tables");
  if (!listed) return fail(listed);
  std::map<std::string, JsonTree> tables;
  for (const JsonTree& table : (*listed)["tables"]) {
    const std::string name = table["name"];
    if (std::ranges::find(wanted, to_lower(name)) == wanted.end()) continue;
    Result<JsonTree> result = select_all(server, quoted_name(name));
    if (!result) return fail(result);
    tables[to_lower(name)] = std::move(*result);
  }
  if (dialect != SqlDialect::postgres) return tables;
  // There, Drizzle and Atlas have schemas of their own.
  for (const auto& [schema, name] :
       {std::pair("drizzle.", "__drizzle_migrations"),
        std::pair("atlas_schema_revisions.", "atlas_schema_revisions")}) {
    Result<JsonTree> result = select_all(server, std::string(schema) + name);
    if (result) tables.try_emplace(name, std::move(*result));
    if (!result && is_server_failure(result.error().code)) return fail(result);
  }
  return tables;
}

bool belongs_to(const ToolHistory& tool, const MigrationDirectory& directory) {
  if (!tool.fits(directory.layout)) return false;
  return tool.applied.empty() ||
         std::ranges::any_of(directory.migrations,
                             [&tool](const Migration& one) { return tool.find(one) != nullptr; });
}

std::unexpected<Error> refuse_table(const std::string& table, const std::string& why) {
  return fail(
      ErrorCode::malformed_request,
      "The table " + table + " " + why +
          ". Name another table for the history with --table, or say with --baseline what the "
          "database has. Nothing was applied.");
}

Result<void> choose_tool(const std::map<std::string, JsonTree>& tables, const HistoryChoice& choice,
                         const MigrationDirectory& directory, MigrationHistory& history) {
  const std::string named = to_lower(choice.table);
  const bool is_first_run = history.applied.empty() && choice.baseline.empty();
  for (const auto& [name, result] : tables) {
    if (digests_in(result)) continue;
    const bool is_in_the_way =
        is_first_run && name == (named.empty() ? kDefaultHistoryTable : named);
    std::optional<ToolHistory> tool = parse_tool_history(result);
    if (!tool && is_in_the_way) return refuse_table(name, "is not the history of a known tool");
    if (!tool || tool->is_empty()) continue;
    tool->table = name;
    const bool belongs = belongs_to(*tool, directory);
    if (belongs && (named.empty() || name == named)) {
      if (history.tool) {
        return fail(ErrorCode::malformed_request,
                    "Both " + history.tool->table + " and " + name +
                        " have a history of this directory. Name the correct one with --table.");
      }
      history.tool = std::move(tool);
    } else if (is_first_run) {
      history.notes.push_back(
          "the history of " + tool->tool + " in " + name + " is not adopted, because " +
          (belongs ? "--table names another table" : "it has none of these migrations"));
    }
  }
  const auto found = tables.find(named.empty() ? kDefaultHistoryTable : named);
  if (is_first_run && !history.tool && found != tables.end() && !found->second["rows"].empty())
    return refuse_table(found->first,
                        "is another tool's history, and has none of these migrations");
  return {};
}

// A second history for the same files would run those again that the first has applied.
Result<void> check_not_adopted(const std::map<std::string, JsonTree>& tables,
                               const MigrationDirectory& directory,
                               const MigrationHistory& history) {
  if (!history.tool || !history.applied.empty()) return {};
  for (const auto& [name, result] : tables) {
    const auto source = column_place(result, kAdoptedColumn);
    if (!source || !digests_in(result)) continue;
    for (const JsonTree& row : result["rows"]) {
      const std::string file = row[*column_place(result, "name")];
      if (row[*source] != history.tool->table ||
          std::ranges::count(directory.migrations, file, &Migration::name) == 0)
        continue;
      return fail(
          ErrorCode::malformed_request,
          "The history in " + history.tool->table + " was adopted into " + name +
              (name == history.tool->table + "_quorate" ? ". Use --table " + history.tool->table
                                                        : std::string(". Leave out --table")) +
              ". Nothing was applied.");
    }
  }
  return {};
}

// Makes the migrations up to the baseline a history to adopt. A script may go on naming it.
Result<void> set_baseline(const std::string& baseline, const MigrationDirectory& directory,
                          MigrationHistory& history) {
  const std::vector<Migration>& all = directory.migrations;
  const auto is_named = [&baseline](const Migration& one) {
    return one.name == baseline || one.name.starts_with(baseline + "/") ||
           (is_digit(baseline[0]) &&
            baseline.find_first_not_of("0123456789.") == std::string::npos &&
            one.version == canonical_version(baseline));
  };
  const auto refuse = [&baseline](const std::string& why) {
    return refuse_file("--baseline " + baseline, why);
  };
  const bool is_none = baseline == kNoBaseline;
  if (!is_none && std::ranges::count_if(all, is_named) != 1)
    return refuse("It must be the name or the version of one migration in " + directory.path + ".");
  const std::span had(all.begin(), is_none ? all.begin() : std::ranges::find_if(all, is_named) + 1);
  if (!history.applied.empty()) {
    const bool is_done = had.empty() || history.applied.contains(had.back().name);
    return is_done ? Result<void>()
                   : refuse("The history in " + history.table + " has begun already.");
  }
  if (history.tool)
    return refuse("The history of " + history.tool->tool + " tells what is applied. Leave it out.");
  if (is_none) return {};
  history.tool = ToolHistory{.table = "--baseline", .tool = "--baseline"};
  for (const Migration& migration : had) history.tool->applied[migration.name] = "";
  return {};
}

// Returns the tables of known tools that are about other migrations, or, with --table, about those
// of another application.
std::set<std::string> explained_tables(const std::map<std::string, JsonTree>& tables,
                                       const HistoryChoice& choice,
                                       const MigrationDirectory& directory) {
  std::set<std::string> names;
  for (const auto& [name, result] : tables) {
    const std::optional<ToolHistory> tool = parse_tool_history(result);
    const auto is_had = [&tool](const Migration& one) { return tool->find(one) != nullptr; };
    // Where a tool records names, files that were renamed look like other ones.
    const bool is_other =
        tool && !tool->goes_by_name() && std::ranges::none_of(directory.migrations, is_had);
    if (is_other || (tool && !choice.table.empty())) names.insert(name);
  }
  return names;
}

std::string sql_to_create(const std::string& table, const std::string& more_columns) {
  return "CREATE TABLE IF NOT EXISTS " + quoted_name(table) +
         " (name TEXT PRIMARY KEY, digest TEXT NOT NULL, applied_at TEXT NOT NULL DEFAULT "
         "CURRENT_TIMESTAMP" +
         more_columns + "); ";
}

}  // namespace

Result<MigrationHistory> read_migration_history(ApiClient& server, SqlDialect dialect,
                                                const HistoryChoice& choice,
                                                const MigrationDirectory& directory) {
  const std::string first = choice.table.empty() ? kDefaultHistoryTable : to_lower(choice.table);
  const std::string second = first + "_quorate";
  std::vector<std::string> wanted{first, second};
  for (const std::string name : kToolTables) wanted.insert(wanted.end(), {name, name + "_quorate"});
  const auto tables = read_tables(server, dialect, wanted);
  if (!tables) return fail(tables);
  const bool is_taken =
      tables->contains(first) ? !digests_in(tables->at(first)) : tables->contains(second);
  MigrationHistory history{.table = is_taken ? second : first};
  bool adopts = true;
  if (const auto own = tables->find(history.table); own != tables->end()) {
    auto digests = digests_in(own->second);
    if (!digests) return refuse_table(history.table, "is not a history of migrations");
    history.applied = std::move(*digests);
    adopts = column_place(own->second, kAdoptedColumn).has_value();
  }
  Result<void> done = adopts ? choose_tool(*tables, choice, directory, history) : Result<void>();
  if (done) done = check_not_adopted(*tables, directory, history);
  if (done && !choice.baseline.empty()) {
    done = set_baseline(choice.baseline, directory, history);
  } else if (done && adopts && !history.tool && history.applied.empty()) {
    done = check_no_foreign_history(server, dialect, directory,
                                    explained_tables(*tables, choice, directory));
  }
  if (!done) return fail(done);
  return history;
}

Result<std::map<std::string, std::string>> read_applied(ApiClient& server,
                                                        const std::string& table) {
  const Result<JsonTree> result = select_all(server, quoted_name(table));
  if (!result) return fail(result);
  return digests_in(*result).value_or(std::map<std::string, std::string>());
}

std::string sql_to_record(const MigrationHistory& history, const std::string& name,
                          const std::string& digest) {
  const std::string table = quoted_name(history.table);
  std::string sql = sql_to_create(history.table, "");
  if (const auto former = history.applied.find(name); former != history.applied.end()) {
    sql += "DELETE FROM " + table + " WHERE name = " + quoted_text(name) +
           " AND digest = " + quoted_text(former->second) + "; ";
  }
  return sql + "INSERT INTO " + table + " (name, digest) VALUES (" + quoted_text(name) + ", " +
         quoted_text(digest) + "); ";
}

std::string sql_to_adopt(const MigrationHistory& history, const std::string& name,
                         const std::string& digest) {
  return sql_to_create(history.table, std::string(", ") + kAdoptedColumn + " TEXT") +
         "INSERT INTO " + quoted_name(history.table) + " (name, digest, " + kAdoptedColumn +
         ") VALUES (" + quoted_text(name) + ", " + quoted_text(digest) + ", " +
         quoted_text(history.tool->table) + ") ON CONFLICT DO NOTHING; ";
}

}  // namespace quorate
