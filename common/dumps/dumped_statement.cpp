#include "common/dumps/dumped_statement.hpp"

#include "base/sql/sql_lexer.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

// Leaves the lexer before the name.
DumpedStatement::Kind read_dumped_kind(SqlLexer& lexer) {
  using Kind = DumpedStatement::Kind;
  const SqlToken verb = lexer.next();
  const SqlToken word = lexer.next();
  if (verb.is("INSERT") && word.is("INTO")) return Kind::insert;
  if (verb.is("DELETE") && word.is("FROM")) return Kind::removal;
  if (verb.is("DROP")) return word.is("TABLE") ? Kind::drop_table : Kind::drop_other;
  if (!verb.is("CREATE")) return Kind::other;
  if (word.is("TABLE")) return Kind::table;
  if (word.is("VIEW")) return Kind::view;
  if (word.is("INDEX")) return Kind::index;
  if (word.is("TRIGGER")) return Kind::trigger;
  if (word.is("UNIQUE") && lexer.next().is("INDEX")) return Kind::unique_index;
  return word.is("VIRTUAL") && lexer.next().is("TABLE") ? Kind::virtual_table : Kind::other;
}

}  // namespace

DumpedStatement dumped_statement_of(std::string_view statement) {
  SqlLexer lexer(statement);
  DumpedStatement dumped{.kind = read_dumped_kind(lexer)};
  if (dumped.kind == DumpedStatement::Kind::other) return dumped;
  SqlToken name = lexer.next();
  dumped.is_conditional = name.is("IF");
  if (dumped.is_conditional) {
    if (lexer.next().is("NOT")) lexer.next();
    name = lexer.next();
  }
  if (dumped.is_attached()) {
    while (name && !name.is("ON")) name = lexer.next();
    name = lexer.next();
  }
  dumped.name_end = lexer.offset();
  dumped.name_begin = dumped.name_end - name.text.size();
  if (!lexer.next().is(".")) dumped.table = to_lower(unquoted(name.text));
  return dumped;
}

std::string inserted_definition_of(std::string_view insert) {
  std::string_view last;
  SqlLexer lexer(insert);
  while (const SqlToken token = lexer.next()) {
    if (token.kind == SqlToken::Kind::text) last = token.text;
  }
  return unquoted(last);
}

std::string as_schema_insert(std::string_view create, const DumpedStatement& dumped) {
  const std::string_view from_name = create.substr(dumped.name_begin);
  SqlLexer lexer(from_name);
  const std::string name = quoted_text(unquoted(lexer.next().text));
  std::size_t end = lexer.offset();
  for (SqlToken token = lexer.next(); token && !token.is(";"); token = lexer.next())
    end = lexer.offset();
  return "INSERT INTO sqlite_schema(type,name,tbl_name,rootpage,sql)VALUES('table'," + name + "," +
         name + ",0," +
         quoted_text("CREATE VIRTUAL TABLE " + std::string(from_name.substr(0, end))) + ")";
}

std::string with_infinity_as_number(std::string_view insert) {
  if (!insert.contains("Inf")) return std::string(insert);
  std::string result;
  bool is_in_values = false;
  SqlLexer lexer(insert);
  while (const SqlToken token = lexer.next_or_gap()) {
    if (token.is("SELECT") || token.is("ON") || token.is("RETURNING")) return std::string(insert);
    is_in_values |= token.is("VALUES");
    result += is_in_values && token.text == "Inf" ? "1e999" : token.text;
  }
  return result;
}

}  // namespace quorate
