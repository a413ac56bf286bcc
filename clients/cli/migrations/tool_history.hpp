// Reads the table in which another migration tool has recorded what it applied.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/json/json_tree.hpp"
#include "clients/cli/migrations/migration.hpp"
#include "clients/cli/migrations/migration_text.hpp"

namespace quorate {

struct ToolHistory {
  std::string table = {};
  std::string tool;
  // Those that the tool can have read. Empty for a tool that records the files' names, which leave
  // no doubt in any layout.
  std::vector<MigrationLayout> layouts = {};
  // Checksums, or "", by version. A migration without a version goes by its name.
  std::map<std::string, std::string> applied = {};
  // If not empty, every version up to this one counts as applied.
  std::string up_to = {};
  // If not empty, the tool failed in the midst of this version.
  std::string unfinished = {};
  MigrationChecksum checksum = MigrationChecksum::sha256;
  // The tool itself goes on if an applied file has changed.
  bool allows_changes = false;

  bool goes_by_name() const { return layouts.empty(); }
  bool fits(MigrationLayout layout) const;
  bool is_empty() const { return applied.empty() && up_to.empty() && unfinished.empty(); }
  // Returns the checksum, or nullptr if the migration has no row of its own.
  const std::string* find(const Migration& migration) const;
  bool covers(const Migration& migration) const;
};

// Recognizes the tool by the columns. `result` is that of SELECT *, as /v1/query returns it.
// Returns nullopt if no known tool has such a table.
std::optional<ToolHistory> parse_tool_history(const JsonTree& result);

}  // namespace quorate
