#include "engines/sqlite/undo/text_indexes.hpp"

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/statement_text.hpp"
#include "engines/sqlite/schema/table_list.hpp"
#include "engines/sqlite/schema/trigger_text.hpp"

namespace quorate {
namespace {

TableNames names_in_triggers(SQLite::Database& database, const TableNames& tables) {
  TableNames names;
  RawStatement triggers(database.getHandle(),
                        "SELECT tbl_name, sql FROM main.sqlite_schema WHERE type = 'trigger'");
  while (triggers.step()) {
    if (!tables.contains(triggers.bytes(0))) continue;
    SqlLexer lexer(triggers.bytes(1));
    for (SqlToken token = lexer.next(); token; token = lexer.next())
      names.insert(unquoted(token.text));
  }
  return names;
}

bool has_condition(std::string_view sql) {
  SqlLexer lexer(sql);
  for (SqlToken token = lexer.next(); token; token = lexer.next()) {
    if (token.is("WHEN") || token.is("WHERE")) return true;
  }
  return false;
}

}  // namespace

TableNames text_indexes_over(SQLite::Database& database, const TableNames& tables) {
  TableNames indexes;
  const TableNames named = names_in_triggers(database, tables);
  RawStatement all(
      database.getHandle(),
      "SELECT name, sql FROM main.sqlite_schema WHERE type = 'table' AND rootpage = 0");
  while (all.step()) {
    const std::string module = module_of(all.bytes(1));
    const std::string content = content_of(all.bytes(1));
    if ((module != "fts4" && module != "fts5") || content.empty()) continue;
    if (tables.contains(content) ||
        (named.contains(all.bytes(0)) && find_table(database.getHandle(), content)))
      indexes.emplace(all.bytes(0));
  }
  return indexes;
}

bool may_omit_rows(SQLite::Database& database, const std::string& index) {
  RawStatement triggers(database.getHandle(), R"(
SELECT t.sql, i.sql FROM main.sqlite_schema t, main.sqlite_schema i
WHERE t.type = 'trigger' AND i.type = 'table' AND i.name = ?1)");
  triggers.bind(1, ValueView(std::string_view(index)));
  while (triggers.step()) {
    // A view selects the rows for a rebuild too.
    const auto content = find_table(database.getHandle(), content_of(triggers.bytes(1)));
    const TriggerText trigger = parse_trigger(triggers.bytes(0));
    if (!content || content->type == "view" || trigger.event != TriggerText::Event::insert)
      continue;
    for (const TriggerText::Step& step : trigger.steps) {
      if (equal_ignoring_case(step.table, index) &&
          (has_condition(trigger.head) || has_condition(step.sql)))
        return true;
    }
  }
  return false;
}

void rebuild_text_index(SQLite::Database& database, const std::string& name) {
  database.exec("INSERT INTO main." + quoted_name(name) + " (" + quoted_name(name) +
                ") VALUES ('rebuild')");
}

}  // namespace quorate
