#include "engines/sqlite/schema/column_text.hpp"

#include "base/sql/sql_lexer.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

// One item of a list, from its first token to its last one.
struct ListItem {
  std::string_view text;
  // What has ended it: a comma, a closing parenthesis, a semicolon, or nothing.
  SqlToken end;
  bool is_closed = true;
};

ListItem read_item(SqlLexer& lexer) {
  ListItem item;
  int depth = 0;
  for (item.end = lexer.next(); item.end && !item.end.is(";"); item.end = lexer.next()) {
    const SqlToken& token = item.end;
    if (depth == 0 && (token.is(",") || token.is(")"))) break;
    if (token.is("(")) ++depth;
    if (token.is(")")) --depth;
    item.text = {item.text.empty() ? token.text.begin() : item.text.begin(), token.text.end()};
  }
  // An open quote would swallow the semicolon.
  const std::string followed = std::string(item.text) + " ;";
  SqlLexer again(followed);
  SqlToken last;
  while (const SqlToken token = again.next()) last = token;
  item.is_closed = depth == 0 && last.is(";");
  return item;
}

}  // namespace

Result<std::optional<ColumnChange>> column_change_of(std::string_view sql) {
  SqlLexer lexer(sql);
  SqlToken word = lexer.next();
  while (word.is(";")) word = lexer.next();
  if (!word.is("ALTER") || !lexer.next().is("TABLE")) return std::nullopt;
  SqlToken table = lexer.next();
  if (SqlLexer(lexer).next().is(".")) {
    lexer.next();
    table = lexer.next();
  }
  const std::string head(sql.substr(0, lexer.offset()));
  if (!lexer.next().is("ALTER") || !lexer.next().is("COLUMN")) return std::nullopt;
  const std::string column(lexer.next().text);
  if (!lexer.next().is("TO")) return std::nullopt;
  const SqlToken name = SqlLexer(lexer).next();
  const ListItem item = read_item(lexer);
  if (item.text.empty() || !item.is_closed || (item.end && !item.end.is(";")))
    return fail(ErrorCode::sql_error, "ALTER COLUMN takes the definition of one column after TO.");
  if (!equal_ignoring_case(unquoted(name.text), unquoted(column))) {
    return fail(ErrorCode::sql_error, "The new definition must begin with the column's name, " +
                                          column + ". RENAME COLUMN renames a column.");
  }
  return ColumnChange{.table = unquoted(table.text),
                      .column = unquoted(column),
                      .definition = std::string(item.text),
                      .stand_in = head + " RENAME COLUMN " + column + " TO " + column + ';' +
                                  std::string(lexer.rest())};
}

std::optional<std::string> with_column(std::string_view table, std::size_t place,
                                       std::string_view definition) {
  SqlLexer lexer(table);
  SqlToken word = lexer.next();
  while (word && !word.is("(")) word = lexer.next();
  ListItem item = read_item(lexer);
  for (std::size_t i = 0; i < place; ++i) {
    if (!item.end.is(",")) return std::nullopt;
    item = read_item(lexer);
  }
  if (item.text.empty()) return std::nullopt;
  const auto begin = static_cast<std::size_t>(item.text.data() - table.data());
  return std::string(table).replace(begin, item.text.size(), definition);
}

}  // namespace quorate
