#include "server/migrations/migration_history.hpp"

#include <algorithm>
#include <array>

#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"

namespace quorate {
namespace {

constexpr std::array<const char*, 7> kToolTables{
    kDefaultHistoryTable,    "goose_db_version",   "_sqlx_migrations",
    "flyway_schema_history", "_prisma_migrations", "__diesel_schema_migrations",
    "__drizzle_migrations"};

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
  // There, Drizzle has a schema of its own.
  Result<JsonTree> result = select_all(server, "drizzle.__drizzle_migrations");
  if (result) tables.try_emplace("__drizzle_migrations", std::move(*result));
  if (!result && is_server_failure(result.error().code)) return fail(result);
  return tables;
}

bool belongs_to(const ToolHistory& tool, const MigrationDirectory& directory) {
  if (!tool.fits(directory.layout)) return false;
  return tool.applied.empty() ||
         std::ranges::any_of(directory.migrations,
                             [&tool](const Migration& one) { return tool.find(one) != nullptr; });
}

std::unexpected<Error> refuse_table(const std::string& table, const std::string& why) {
  return fail(ErrorCode::malformed_request,
              "The table " + table + " " + why +
                  ". Name another table for the history with --table. Nothing was applied.");
}

// `named` is the table that the user named, or empty.
Result<void> choose_tool(const std::map<std::string, JsonTree>& tables, const std::string& named,
                         const MigrationDirectory& directory, MigrationHistory& history) {
  const bool is_first_run = history.applied.empty();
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
                        " have a history of this directory. Name the right one with --table.");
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

std::string sql_to_create(const std::string& table, const std::string& more_columns) {
  return "CREATE TABLE IF NOT EXISTS " + quoted_name(table) +
         " (name TEXT PRIMARY KEY, digest TEXT NOT NULL, applied_at TEXT NOT NULL DEFAULT "
         "CURRENT_TIMESTAMP" +
         more_columns + "); ";
}

}  // namespace

Result<MigrationHistory> read_migration_history(ApiClient& server, SqlDialect dialect,
                                                const std::string& table,
                                                const MigrationDirectory& directory) {
  const std::string first = table.empty() ? kDefaultHistoryTable : to_lower(table);
  const std::string second = first + "_quorate";
  std::vector<std::string> wanted{first, second};
  for (const std::string name : kToolTables) wanted.insert(wanted.end(), {name, name + "_quorate"});
  const auto tables = read_tables(server, dialect, wanted);
  if (!tables) return fail(tables);
  const bool is_taken =
      tables->contains(first) ? !digests_in(tables->at(first)) : tables->contains(second);
  MigrationHistory history{.table = is_taken ? second : first};
  if (const auto own = tables->find(history.table); own != tables->end()) {
    auto digests = digests_in(own->second);
    if (!digests) return refuse_table(history.table, "is not a history of migrations");
    history.applied = std::move(*digests);
    if (!column_place(own->second, kAdoptedColumn)) return history;
  }
  if (auto chosen = choose_tool(*tables, to_lower(table), directory, history); !chosen)
    return fail(chosen);
  if (auto first_time = check_not_adopted(*tables, directory, history); !first_time)
    return fail(first_time);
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
