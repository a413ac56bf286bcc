#include "engines/postgres/postgres_copy.hpp"

#include <string_view>

#include "base/data/value_bytes.hpp"
#include "engines/postgres/postgres_values.hpp"

#include "base/sql/sql_lexer.hpp"

namespace quorate {
namespace {

// Reads SQL from the left, as far as it has the form that is asked for.
class Text {
 public:
  explicit Text(std::string_view sql) : lexer_(sql, SqlDialect::postgres) {}

  // Words are compared without case.
  bool take(std::string_view word) {
    skip_spaces();
    return peek().is(word) && lexer_.next();
  }
  bool take_name() {
    skip_spaces();
    const SqlToken::Kind kind = peek().kind;
    return (kind == SqlToken::Kind::word || kind == SqlToken::Kind::quoted_name) && lexer_.next();
  }
  bool is_over() {
    skip_spaces();
    return rest().empty();
  }
  std::string_view rest() const { return lexer_.rest(); }

 private:
  SqlToken peek() const { return SqlLexer(lexer_).next_or_gap(); }
  void skip_spaces() {
    while (peek().kind == SqlToken::Kind::space) lexer_.next_or_gap();
  }

  SqlLexer lexer_;
};

void append_escaped(std::string& line, std::string_view text) {
  for (const char c : text) {
    const std::string_view escaped = c == '\\'   ? "\\\\"
                                     : c == '\t' ? "\\t"
                                     : c == '\n' ? "\\n"
                                     : c == '\r' ? "\\r"
                                                 : "";
    if (escaped.empty())
      line += c;
    else
      line += escaped;
  }
}

}  // namespace

std::optional<CopyCommand> copy_command(const PostgresText& text) {
  Text sql(text.sql);
  if (!sql.take("INSERT") || !sql.take("INTO")) return std::nullopt;
  const std::string_view target = sql.rest();
  if (!sql.take_name() || (sql.take(".") && !sql.take_name())) return std::nullopt;
  const std::size_t table_length = target.size() - sql.rest().size();
  if (sql.take("(")) {
    do {
      if (!sql.take_name()) return std::nullopt;
    } while (sql.take(","));
    if (!sql.take(")")) return std::nullopt;
  }
  const std::size_t length = target.size() - sql.rest().size();
  if (!sql.take("VALUES") || !sql.take("(")) return std::nullopt;
  for (std::size_t i = 1; i <= text.placeholders.size(); ++i) {
    if ((i > 1 && !sql.take(",")) || !sql.take("$" + std::to_string(i))) return std::nullopt;
  }
  if (!sql.take(")")) return std::nullopt;
  sql.take(";");
  if (!sql.is_over()) return std::nullopt;
  return CopyCommand{.sql = "COPY" + std::string(target.substr(0, length)) + " FROM STDIN",
                     .table = std::string(target.substr(0, table_length))};
}

bool append_copy_line(std::string& lines, const std::vector<ValueView>& row,
                      const std::vector<std::size_t>& places) {
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (i > 0) lines += '\t';
    const Value value = to_value(row[places[i]]);
    if (std::holds_alternative<Blob>(value)) return false;
    if (std::holds_alternative<Null>(value))
      lines += "\\N";
    else
      append_escaped(lines, to_postgres_text(value));
  }
  lines += '\n';
  return true;
}

}  // namespace quorate
