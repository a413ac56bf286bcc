#include "clients/cli/migrations/tool_history.hpp"

#include <algorithm>

#include "base/util/ascii.hpp"
#include "clients/cli/migrations/migration_versions.hpp"

namespace quorate {
namespace {

using Layout = MigrationLayout;
// Values as text, by column. NULL is "".
using HistoryRow = std::map<std::string, std::string>;
using HistoryRows = std::vector<HistoryRow>;

std::string cell_text(const JsonTree& value) {
  if (value.is_null()) return "";
  if (value.is_object()) return value.value("base64", "");
  return value.is_string() ? value.get<std::string>() : value.dump();
}

bool is_true_cell(const std::string& value) {
  return value == "1" || value == "true" || value == "t";
}

void sort_rows(HistoryRows& rows, const char* column) {
  std::ranges::sort(rows, {}, [column](const auto& row) { return natural_key(row.at(column)); });
}

// Old releases add a row when they undo a migration. Version 0 is only the table's first row.
ToolHistory goose_history(HistoryRows& rows) {
  ToolHistory history{.tool = "goose", .layouts = {Layout::goose}};
  sort_rows(rows, "id");
  for (HistoryRow& row : rows) {
    history.applied.erase(row["version_id"]);
    if (is_true_cell(row["is_applied"]) && row["version_id"] != "0")
      history.applied[row["version_id"]] = "";
  }
  return history;
}

// It keeps only the latest version.
ToolHistory golang_migrate_history(HistoryRows& rows) {
  ToolHistory history{.tool = "golang-migrate", .layouts = {Layout::pairs, Layout::plain}};
  sort_rows(rows, "version");
  for (HistoryRow& row : rows) {
    if (is_true_cell(row["dirty"])) history.unfinished = row["version"];
    if (row["version"].starts_with('-')) continue;
    history.up_to = canonical_version(row["version"]);
    history.applied[history.up_to] = "";
  }
  return history;
}

ToolHistory dbmate_history(HistoryRows& rows) {
  ToolHistory history{.tool = "dbmate", .layouts = {Layout::dbmate, Layout::plain}};
  for (HistoryRow& row : rows) history.applied[canonical_version(row["version"])] = "";
  return history;
}

ToolHistory diesel_history(HistoryRows& rows) {
  ToolHistory history{.tool = "Diesel", .layouts = {Layout::diesel}};
  for (HistoryRow& row : rows) history.applied[row["version"]] = "";
  return history;
}

ToolHistory sqlx_history(HistoryRows& rows) {
  ToolHistory history{.tool = "sqlx",
                      .layouts = {Layout::pairs, Layout::plain},
                      .checksum = MigrationChecksum::sha384};
  for (HistoryRow& row : rows) {
    if (!is_true_cell(row["success"])) history.unfinished = row["version"];
    history.applied[row["version"]] = row["checksum"];
  }
  return history;
}

ToolHistory flyway_history(HistoryRows& rows) {
  ToolHistory history{
      .tool = "Flyway", .layouts = {Layout::flyway}, .checksum = MigrationChecksum::crc32};
  sort_rows(rows, "installed_rank");
  for (HistoryRow& row : rows) {
    const std::string& type = row["type"];
    const std::string key = row["version"].empty()
                                ? std::filesystem::path(row["script"]).filename().string()
                                : canonical_version(row["version"]);
    if (!is_true_cell(row["success"]))
      history.unfinished = key;
    else if (type.ends_with("BASELINE"))
      history.up_to = key;
    else if (type.starts_with("UNDO") || type == "DELETE")
      history.applied.erase(key);
    else if (type != "SCHEMA")
      history.applied[key] = row["checksum"];
  }
  return history;
}

ToolHistory prisma_history(HistoryRows& rows) {
  ToolHistory history{.tool = "Prisma", .layouts = {Layout::prisma}, .allows_changes = true};
  for (HistoryRow& row : rows) {
    if (!row["rolled_back_at"].empty()) continue;
    if (row["finished_at"].empty()) history.unfinished = row["migration_name"];
    history.applied[row["migration_name"]] = row["checksum"];
  }
  return history;
}

// Until it recorded names, it ran only what was made later than the latest that it had applied.
ToolHistory drizzle_history(HistoryRows& rows) {
  ToolHistory history{.tool = "Drizzle", .layouts = {Layout::drizzle}, .allows_changes = true};
  sort_rows(rows, "created_at");
  for (HistoryRow& row : rows) {
    if (!row["name"].empty()) {
      history.applied[row["name"] + "/migration.sql"] = row["hash"];
      continue;
    }
    history.up_to = leading_digits(row["created_at"]);
    history.applied[history.up_to] = row["hash"];
    // The name of a migration's directory has its time without the milliseconds.
    const std::size_t seconds = history.up_to.size() - std::min(history.up_to.size(), 3UZ);
    history.applied.try_emplace(history.up_to.substr(0, seconds) + "000", row["hash"]);
  }
  return history;
}

ToolHistory history_of_names(const char* tool, HistoryRows& rows, const char* column) {
  ToolHistory history{.tool = tool};
  for (HistoryRow& row : rows) history.applied[row[column]] = "";
  return history;
}

// Its first row may be a baseline or a checkpoint, and nothing before that is ever run. The type
// has the bit 4 if a version was set by hand.
ToolHistory atlas_history(HistoryRows& rows) {
  ToolHistory history{.tool = "Atlas",
                      .layouts = {Layout::plain, Layout::pairs, Layout::goose, Layout::dbmate}};
  sort_rows(rows, "version");
  for (HistoryRow& row : rows) {
    // Such a row identifies the database to Atlas's cloud.
    if (row["version"].starts_with('.')) continue;
    const std::string version = canonical_version(row["version"]);
    const std::string& type = row["type"];
    const bool is_resolved = type == "4" || type == "6";
    if (!is_resolved && (row["applied"] != row["total"] || !row["error"].empty()))
      history.unfinished = row["version"];
    if (history.applied.empty()) history.up_to = version;
    history.applied[version] = "";
  }
  return history;
}

}  // namespace

bool ToolHistory::fits(MigrationLayout layout) const {
  return goes_by_name() || std::ranges::find(layouts, layout) != layouts.end();
}

const std::string* ToolHistory::find(const Migration& migration) const {
  auto found = applied.find(migration.name);
  if (found == applied.end() && !migration.version.empty() && !goes_by_name())
    found = applied.find(migration.version);
  return found == applied.end() ? nullptr : &found->second;
}

bool ToolHistory::covers(const Migration& migration) const {
  if (find(migration) != nullptr) return true;
  return !up_to.empty() && !migration.version.empty() &&
         natural_key(migration.version) <= natural_key(up_to);
}

std::optional<ToolHistory> parse_tool_history(const JsonTree& result) {
  std::vector<std::string> columns;
  for (const JsonTree& column : result["columns"]) columns.push_back(to_lower(cell_text(column)));
  HistoryRows rows;
  for (const JsonTree& values : result["rows"]) {
    HistoryRow& row = rows.emplace_back();
    for (std::size_t i = 0; i < columns.size(); ++i) row[columns[i]] = cell_text(values[i]);
  }
  const auto has = [&columns](auto... names) {
    return ((std::ranges::find(columns, names) != columns.end()) && ...);
  };
  if (has("id", "version_id", "is_applied")) return goose_history(rows);
  if (has("installed_rank", "version", "type", "script", "success")) return flyway_history(rows);
  if (has("migration_name", "finished_at", "rolled_back_at")) return prisma_history(rows);
  if (has("version", "success", "checksum", "execution_time")) return sqlx_history(rows);
  if (has("hash", "created_at")) return drizzle_history(rows);
  if (has("version", "dirty")) return golang_migrate_history(rows);
  if (has("version", "run_on")) return diesel_history(rows);
  if (has("version", "type", "applied", "total", "error")) return atlas_history(rows);
  if (has("id", "name", "applied_at") && columns.size() == 3)
    return history_of_names("wrangler", rows, "name");
  if (has("id", "applied_at") && columns.size() == 2)
    return history_of_names("sql-migrate", rows, "id");
  if (has("version") && columns.size() == 1) return dbmate_history(rows);
  return std::nullopt;
}

}  // namespace quorate
