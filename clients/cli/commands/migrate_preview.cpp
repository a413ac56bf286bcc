#include "clients/cli/commands/migrate_preview.hpp"

#include <algorithm>
#include <optional>
#include <set>

#include "base/util/error_reason.hpp"
#include "clients/cli/terminal/text_table.hpp"

namespace quorate {
namespace {

constexpr const char* kSchema =
    "SELECT sql FROM sqlite_schema WHERE sql IS NOT NULL "
    "AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' "
    "ORDER BY name, type";

std::set<std::string> statements_in(const JsonTree& rows) {
  std::set<std::string> statements;
  for (const JsonTree& row : rows) statements.insert(row[0].get<std::string>());
  return statements;
}

// The server counts lines from the beginning of the whole script. Makes the message name the file
// and its line, and returns that file, or nullptr if there is no line.
MigrationStep* locate_error(Error& error, std::vector<MigrationStep>& migrations) {
  if (!error.line) return nullptr;
  std::size_t line = *error.line;
  for (MigrationStep& migration : migrations) {
    const auto lines = static_cast<std::size_t>(std::ranges::count(migration.sql, '\n')) + 1;
    if (line <= lines) {
      take_line(error);
      name_line(error, line);
      error.message.insert(0, migration.name + ": ");
      return &migration;
    }
    line -= lines;
  }
  return nullptr;
}

// The last two results are the violations of foreign keys, and the schema. As in a real run, each
// migration gets a second attempt with foreign keys checked at the end.
Result<JsonTree> run_and_undo(ApiClient& server, std::vector<MigrationStep> migrations) {
  std::optional<Error> first;
  while (true) {
    std::string script;
    // Each migration starts with foreign keys on, whatever the one before it has left.
    for (const MigrationStep& migration : migrations)
      script += "PRAGMA foreign_keys = ON; " + migration.sql + "\n;";
    Result<JsonTree> answer = server.send_script("/v1/scripts?dry_run=true",
                                                 script + "PRAGMA foreign_key_check; " + kSchema);
    if (answer) {
      const JsonTree& results = (*answer)["results"];
      const bool is_consistent = results[results.size() - 2].value("rows", JsonTree()).empty();
      return first && !is_consistent ? fail(*first) : answer;
    }
    const bool may_retry = is_reference_failure(answer.error());
    MigrationStep* const failed = locate_error(answer.error(), migrations);
    if (!may_retry) return answer;
    if (!first) first = answer.error();
    if (failed == nullptr || failed->sql.starts_with(kCheckReferencesAtEnd)) return fail(*first);
    failed->sql.insert(0, kCheckReferencesAtEnd);
  }
}

}  // namespace

Result<void> preview_migrations(ApiClient& server, const std::vector<MigrationStep>& pending,
                                std::ostream& out) {
  const Result<JsonTree> before = server.send("POST", "/v1/query", {{"sql", kSchema}});
  if (!before) return fail(before);
  for (const MigrationStep& migration : pending) out << "would apply " << migration.name << "\n";
  const Result<JsonTree> after = run_and_undo(server, pending);
  if (!after) return fail(after);
  const JsonTree& results = (*after)["results"];
  const std::set<std::string> former = statements_in((*before)["rows"]);
  const std::set<std::string> now = statements_in(results.back()["rows"]);
  for (const std::string& sql : former) {
    if (!now.contains(sql)) out << "- " << on_lines(sql) << "\n";
  }
  for (const std::string& sql : now) {
    if (!former.contains(sql)) out << "+ " << on_lines(sql) << "\n";
  }
  const JsonTree& violations = results[results.size() - 2];
  if (!violations.contains("rows") || violations["rows"].empty()) return {};
  return fail(ErrorCode::constraint_failed, "A row of " +
                                                violations["rows"][0][0].get<std::string>() +
                                                " would refer to a missing one of " +
                                                violations["rows"][0][2].get<std::string>() + ".");
}

}  // namespace quorate
