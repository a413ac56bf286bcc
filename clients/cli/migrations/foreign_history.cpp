#include "clients/cli/migrations/foreign_history.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "clients/cli/migrations/migration_files.hpp"
#include "clients/cli/migrations/migration_versions.hpp"

namespace quorate {
namespace {

constexpr int kSearchedRows = 2'000;
// A timestamp has so many, and is unlikely to be in a table by chance.
constexpr std::size_t kDistinctDigits = 10;

// The ways in which a tool may refer to the migrations.
class MigrationMentions {
 public:
  explicit MigrationMentions(const MigrationDirectory& directory) {
    for (const Migration& migration : directory.migrations) {
      // The name of its directory, if it has one to itself.
      const std::string own = migration.name.substr(0, migration.name.find('/'));
      const std::string stem = has_ending(own, ".sql") ? own.substr(0, own.size() - 4) : own;
      const std::string bare = has_ending(stem, ".up") ? stem.substr(0, stem.size() - 3) : stem;
      if (own != stem) distinct_.try_emplace(own, migration.name);
      for (const std::string& name : {stem, bare}) {
        const bool is_distinct =
            std::ranges::any_of(name, is_digit) && std::ranges::any_of(name, is_letter);
        (is_distinct ? distinct_ : common_).try_emplace(name, migration.name);
      }
      if (migration.version.empty()) continue;
      (migration.version.size() >= kDistinctDigits ? distinct_ : common_)
          .try_emplace(migration.version, migration.name);
    }
  }

  // Returns the name of the migration that the value stands for, or nullptr. Small numbers and
  // plain words count only in a table whose name says that it is a history.
  const std::string* find(const std::string& value, bool is_in_history) const {
    const bool is_number = !value.empty() && std::ranges::all_of(value, is_digit);
    const std::string key =
        is_number ? canonical_version(value) : value.substr(value.find_last_of("/\\") + 1);
    if (const auto found = distinct_.find(key); found != distinct_.end()) return &found->second;
    const auto found = common_.find(key);
    return is_in_history && found != common_.end() ? &found->second : nullptr;
  }

 private:
  std::map<std::string, std::string> distinct_;
  std::map<std::string, std::string> common_;
};

bool is_named_like_history(const std::string& table) {
  constexpr std::array kParts{"migrat",    "schema",     "changelog",
                              "evolution", "db_version", "dbversion"};
  return table == "version" ||
         std::ranges::any_of(kParts, [&table](const char* part) { return table.contains(part); });
}

// Those of other applications may have any name.
bool is_own_history(const JsonTree& result) {
  const JsonTree& columns = result["columns"];
  return columns.size() >= 2 && columns[0] == "name" && columns[1] == "digest";
}

Result<void> check_rows(const JsonTree& result, const MigrationMentions& mentions,
                        const std::string& place, bool is_history) {
  for (const JsonTree& row : result["rows"]) {
    for (const JsonTree& value : row) {
      if (!value.is_string() && !value.is_number_integer()) continue;
      const std::string* const name =
          mentions.find(value.is_string() ? value.get<std::string>() : value.dump(), is_history);
      if (name == nullptr) continue;
      return fail(ErrorCode::malformed_request,
                  place + " refers to " + *name +
                      ", so another tool may have applied it. Name the last migration that the "
                      "database has with --baseline NAME, or give --baseline none. Nothing was "
                      "applied.");
    }
  }
  return {};
}

}  // namespace

Result<void> check_no_foreign_history(ApiClient& server, SqlDialect dialect,
                                      const MigrationDirectory& directory,
                                      const std::set<std::string>& explained) {
  const MigrationMentions mentions(directory);
  const Result<JsonTree> listed = server.send("GET", "/v1/tables");
  if (!listed) return fail(listed);
  for (const JsonTree& table : (*listed)["tables"]) {
    const std::string name = table["name"];
    if (table.value("kind", "") == "view" || explained.contains(to_lower(name))) continue;
    const std::string sql =
        "SELECT * FROM " + quoted_name(name) + " LIMIT " + std::to_string(kSearchedRows);
    const Result<JsonTree> result = server.send("POST", "/v1/query", {{"sql", sql}});
    const bool is_history = is_named_like_history(to_lower(name));
    // A history has small rows, and needs no extension to be read.
    if (!result && (is_history || is_server_failure(result.error().code))) return fail(result);
    if (!result || is_own_history(*result)) continue;
    if (auto clean = check_rows(*result, mentions, "The table " + name, is_history); !clean)
      return clean;
  }
  if (dialect != SqlDialect::sqlite) return {};
  const Result<JsonTree> version =
      server.send("POST", "/v1/query", {{"sql", "PRAGMA user_version"}});
  if (!version) return fail(version);
  if ((*version)["rows"][0][0] == 0) return {};
  return check_rows(*version, mentions, "PRAGMA user_version", true);
}

}  // namespace quorate
