// Reads what a database says about its migrations, and writes the SQL that records more. Another
// tool's table is only ever read.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "clients/cli/migrations/tool_history.hpp"
#include "clients/cpp/api_client.hpp"

namespace quorate {

inline constexpr const char* kDefaultHistoryTable = "schema_migrations";

struct MigrationHistory {
  // Quorate's own, which need not exist yet.
  std::string table;
  // Digests, by name.
  std::map<std::string, std::string> applied = {};
  // The tool's history that belongs to the directory.
  std::optional<ToolHistory> tool = {};
  // For the user, about histories that are not adopted.
  std::vector<std::string> notes = {};
};

// What the user has said about the history. Both may be empty.
struct HistoryChoice {
  std::string table = {};
  // The name or version of the last migration that the database has, or "none".
  std::string baseline = {};
};

// Further errors: a table by that name is no history of this directory, or several are; an unknown
// tool seems to have migrated the database; the baseline does not fit.
Result<MigrationHistory> read_migration_history(ApiClient& server, SqlDialect dialect,
                                                const HistoryChoice& choice,
                                                const MigrationDirectory& directory);

// Returns the digests in Quorate's own table, by name.
Result<std::map<std::string, std::string>> read_applied(ApiClient& server,
                                                        const std::string& table);

// These return statements on one line. A name can only be recorded once, so of several runners,
// one applies each migration. The row of a repeatable one is replaced if it has the former digest.
std::string sql_to_record(const MigrationHistory& history, const std::string& name,
                          const std::string& digest);
std::string sql_to_adopt(const MigrationHistory& history, const std::string& name,
                         const std::string& digest);

}  // namespace quorate
