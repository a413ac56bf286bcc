#include "clients/cli/shell/sql_completion.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "base/util/ascii.hpp"
#include "clients/cli/shell/shell_commands.hpp"

namespace quorate {
namespace {

constexpr auto kKeywords = std::to_array<std::string_view>(
    {"ALTER",     "AND",      "BEGIN",  "BETWEEN", "CASE",     "COLUMN",     "COMMIT",
     "CREATE",    "DEFAULT",  "DELETE", "DESC",    "DISTINCT", "DROP",       "EXISTS",
     "EXPLAIN",   "FOREIGN",  "FROM",   "GROUP",   "HAVING",   "INDEX",      "INSERT",
     "INTEGER",   "INTO",     "JOIN",   "KEY",     "LEFT",     "LIKE",       "LIMIT",
     "NULL",      "OFFSET",   "ORDER",  "PRAGMA",  "PRIMARY",  "QUERY PLAN", "REFERENCES",
     "RETURNING", "ROLLBACK", "SELECT", "TABLE",   "TEXT",     "UNION",      "UNIQUE",
     "UPDATE",    "VALUES",   "VIEW",   "WHERE",   "WITH"});

}  // namespace

void SqlCompletion::learn_names() {
  const Result<JsonTree> answer = shell_.session().server.send("GET", "/v1/tables");
  if (!answer) return;
  std::set<std::string> names;
  for (const JsonTree& table : (*answer)["tables"]) {
    names.insert(table.value("name", ""));
    for (const JsonTree& column : table["columns"]) names.insert(column.value("name", ""));
  }
  // A terminal would obey some names.
  std::erase_if(names, [](const std::string& name) { return on_one_line(name) != name; });
  names_.assign(names.begin(), names.end());
}

std::vector<std::string> SqlCompletion::complete(std::string_view line) {
  if (names_.empty()) learn_names();
  const std::size_t gap = line.find_last_of(" \t(,;=<>.");
  const bool is_command = !shell_.is_in_statement() && line.starts_with('.') && !line.contains(' ');
  const std::string_view word =
      is_command || gap == std::string_view::npos ? line : line.substr(gap + 1);
  std::vector<std::string> found;
  const auto add = [&](std::string_view candidate) {
    if (to_upper(candidate).starts_with(to_upper(word))) found.emplace_back(candidate);
  };
  if (is_command) {
    for (const std::string& name : shell_command_names()) add(name);
    return found;
  }
  for (const std::string& name : names_) add(name);
  for (const std::string_view keyword : kKeywords) {
    // Keywords are typed as they begin.
    const bool is_lower = !word.empty() && upper_char(word[0]) != word[0];
    add(is_lower ? to_lower(keyword) : std::string(keyword));
  }
  return found;
}

}  // namespace quorate
