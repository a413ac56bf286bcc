#include "engines/sqlite/schema/trigger_text.hpp"

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

bool is_trigger_event(const SqlToken& token) {
  return token.is("INSERT") || token.is("UPDATE") || token.is("DELETE");
}

bool begins_writing_step(const SqlToken& token) {
  return is_trigger_event(token) || token.is("REPLACE");
}

bool begins_trigger_step(const SqlToken& token) {
  return begins_writing_step(token) || token.is("SELECT") || token.is("VALUES") || token.is("WITH");
}

// A step names its table without a schema.
std::string table_of_step(std::string_view sql) {
  SqlLexer lexer(sql);
  if (!begins_writing_step(lexer.next())) return "";
  SqlToken token = lexer.next();
  if (token.is("OR") && lexer.next()) token = lexer.next();
  if (token.is("INTO") || token.is("FROM")) token = lexer.next();
  return unquoted(token.text);
}

}  // namespace

TriggerText parse_trigger(std::string_view definition) {
  TriggerText trigger;
  SqlLexer lexer(definition);
  SqlToken token = lexer.next();
  // CREATE TRIGGER and the name, which may be "after".
  for (int words = 1; token && !is_trigger_event(token); token = lexer.next())
    trigger.is_after = ++words > 4 && token.is("AFTER");
  if (token.is("UPDATE")) trigger.event = TriggerText::Event::update;
  if (token.is("DELETE")) trigger.event = TriggerText::Event::remove;
  // A column may be named "begin".
  while (token && !(token.is("BEGIN") && begins_trigger_step(SqlLexer(lexer.rest()).next())))
    token = lexer.next();
  trigger.head = definition.substr(0, lexer.offset());
  for (std::size_t start = lexer.offset(); token; token = lexer.next()) {
    if (!token.is(";")) continue;
    const std::string_view sql = definition.substr(start, lexer.offset() - start);
    trigger.steps.push_back({.table = table_of_step(sql), .sql = sql});
    start = lexer.offset();
  }
  return trigger;
}

}  // namespace quorate
