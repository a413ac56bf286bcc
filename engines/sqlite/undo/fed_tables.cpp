#include "engines/sqlite/undo/fed_tables.hpp"

#include <map>
#include <string>
#include <utility>

#include "core/sql/sql_lexer.hpp"
#include "core/util/quoting.hpp"
#include "engines/sqlite/base/raw_statement.hpp"

namespace quorate {
namespace {

struct TriggerWrites {
  bool is_on_update = false;
  std::vector<std::string> tables = {};
};

bool is_writing_verb(const SqlToken& token) {
  return token.is("INSERT") || token.is("UPDATE") || token.is("DELETE");
}

// A statement of a trigger begins with its verb, and names its table without a schema:
// https://sqlite.org/lang_createtrigger.html
TriggerWrites writes_of_trigger(std::string_view sql) {
  SqlLexer lexer(sql);
  SqlToken token = lexer.next();
  while (token && !is_writing_verb(token)) token = lexer.next();
  TriggerWrites writes{.is_on_update = token.is("UPDATE")};
  while (token) {
    const bool is_before_statement = token.is("BEGIN") || token.is(";");
    token = lexer.next();
    if (!is_before_statement || !(is_writing_verb(token) || token.is("REPLACE"))) continue;
    token = lexer.next();
    if (token.is("OR") && lexer.next()) token = lexer.next();
    if (token.is("INTO") || token.is("FROM")) token = lexer.next();
    writes.tables.push_back(unquoted(token.text));
  }
  return writes;
}

}  // namespace

TableNames tables_fed_by(SQLite::Database& database,
                         const std::vector<UndoReport::Table>& changed) {
  std::map<std::string, std::vector<TriggerWrites>, TableNameOrder> triggers;
  RawStatement rows(database.getHandle(),
                    "SELECT tbl_name, sql FROM main.sqlite_schema WHERE type = 'trigger'");
  while (rows.step())
    triggers[std::string(rows.bytes(0))].push_back(writes_of_trigger(rows.bytes(1)));
  TableNames fed;
  std::vector<UndoReport::Table> open = changed;
  while (!open.empty()) {
    const UndoReport::Table table = std::move(open.back());
    open.pop_back();
    for (const TriggerWrites& trigger : triggers[table.name]) {
      // An update may stand for a row that was replaced.
      if (trigger.is_on_update && table.updated == 0) continue;
      for (const std::string& name : trigger.tables) {
        if (fed.insert(name).second) open.push_back({.name = name, .updated = 1});
      }
    }
  }
  return fed;
}

}  // namespace quorate
