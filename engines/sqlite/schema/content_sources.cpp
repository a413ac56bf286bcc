#include "engines/sqlite/schema/content_sources.hpp"

#include <sqlite3.h>

#include <vector>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {
namespace {

std::optional<std::string> content_named_in(std::string_view definition) {
  SqlLexer lexer(definition);
  for (SqlToken token = lexer.next(); token && !token.is("USING");) token = lexer.next();
  const std::string module = to_lower(unquoted(lexer.next().text));
  lexer.next();
  std::vector<std::vector<std::string>> arguments(1);
  while (const SqlToken token = lexer.next()) {
    if (token.is(","))
      arguments.emplace_back();
    else if (!token.is(")"))
      arguments.back().push_back(unquoted(token.text));
  }
  // With one more argument, the first is the schema.
  if (module == "fts5vocab" || module == "fts4aux") {
    const auto& index = arguments[arguments.size() > (module == "fts4aux" ? 1U : 2U) ? 1 : 0];
    return index.empty() ? std::nullopt : std::optional(index.front());
  }
  for (const std::vector<std::string>& words : arguments) {
    // FTS5 accepts any start of an option's name.
    if (words.size() >= 3 && words[1] == "=" && !words[2].empty() &&
        std::string_view("content").starts_with(to_lower(words[0])))
      return words[2];
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> content_source_of(sqlite3* database, const std::string& table) {
  const std::optional<ListedTable> listed = find_table(database, table);
  if (!listed || (listed->type != "virtual" && listed->type != "shadow")) return std::nullopt;
  const std::string sql = "SELECT sql FROM main.sqlite_schema WHERE type = 'table' AND name = " +
                          quoted_text(listed->owner.empty() ? listed->name : listed->owner) +
                          " COLLATE NOCASE";
  RawStatement definition(database, sql.c_str());
  if (!definition.step()) return std::nullopt;
  return content_named_in(std::get<std::string_view>(definition.column(0)));
}

}  // namespace quorate
