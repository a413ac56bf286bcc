#include "engines/sqlite/diff/undo_sql/definition.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/diff/undo_sql/exact_literal.hpp"

namespace quorate::diff {
namespace {

std::string with_unix_line_ends(std::string_view text) {
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (!text.substr(i).starts_with("\r\n")) plain += text[i];
  }
  return plain;
}

bool has_only_plain_lines(std::string_view text) {
  std::string line = with_unix_line_ends(text);
  std::ranges::replace_if(line, [](char c) { return c == '\n' || c == '\t'; }, ' ');
  return is_plain_text(line);
}

// The shell takes a line that has only "go" or a slash for a semicolon.
bool has_shells_terminator(std::string_view sql) {
  SqlLexer lexer(sql);
  bool is_line_empty = false;
  bool is_terminator = false;
  while (const SqlToken token = lexer.next_or_gap()) {
    if (!token.is_gap()) {
      is_terminator = std::exchange(is_line_empty, false) && (token.is("go") || token.is("/"));
    } else if (token.text.contains('\n')) {
      if (is_terminator) return true;
      is_line_empty = true;
    }
  }
  return false;
}

// Returns the text without comments at its end, if a semicolon there would be the first to end it.
std::optional<std::string_view> single_statement(std::string_view sql, bool is_trigger) {
  const std::string ended = std::string(sql) + "\n;";
  SqlLexer lexer(ended);
  std::size_t end = 0;
  bool is_after_step = false;
  bool may_end = false;
  while (const SqlToken token = lexer.next()) {
    if (token.kind == SqlToken::Kind::placeholder) break;
    if (token.is(";") && may_end) {
      if (!lexer.rest().empty()) break;
      return sql.find_first_not_of(" \t\r\n", end) == sql.npos ? sql : sql.substr(0, end);
    }
    may_end = !is_trigger || (is_after_step && token.is("END"));
    is_after_step = token.is(";");
    end = lexer.offset();
  }
  return std::nullopt;
}

// The shell reads CR LF as LF. That is harmless between tokens, but would change a text or a name.
bool survives_unix_line_ends(std::string_view sql) {
  SqlLexer lexer(sql);
  while (const SqlToken token = lexer.next()) {
    if (token.text.contains('\r')) return false;
  }
  return true;
}

}  // namespace

Definition::Definition(std::string kind, std::string name, std::string sql)
    : kind_(std::move(kind)), name_(std::move(name)), spellings_{std::move(sql)} {
  const std::optional<std::string_view> statement =
      single_statement(spellings_.front(), kind_ == "trigger");
  if (!statement || !is_plain_text(name_) || !has_only_plain_lines(*statement) ||
      has_shells_terminator(*statement))
    return;
  // SQLite stores these first words so, however they were spelled.
  SqlLexer lexer(*statement);
  std::string words = lexer.next().is("CREATE") ? "CREATE " : "";
  SqlToken word = lexer.next();
  if (word.is("UNIQUE") || word.is("VIRTUAL"))
    words += to_upper(std::exchange(word, lexer.next()).text) + " ";
  words += to_upper(kind_) + " ";
  const bool is_known =
      kind_ == "table" || kind_ == "index" || kind_ == "view" || kind_ == "trigger";
  const SqlToken first = lexer.next();
  if (!is_known || !words.starts_with("CREATE") || !word.is(kind_) || !first) return;
  const std::string rest(statement->substr(lexer.offset() - first.text.size()));
  creation_ = words + "IF NOT EXISTS " + rest + ";\n";
  const std::string written = words + rest;
  add_spelling(written);
  if (survives_unix_line_ends(written)) add_spelling(with_unix_line_ends(written));
}

Definition Definition::respelled(std::string sql) const {
  Definition other(kind_, name_, std::move(sql));
  for (const std::string& spelling : spellings_) other.add_spelling(spelling);
  return other;
}

void Definition::add_spelling(const std::string& spelling) {
  if (std::ranges::count(spellings_, spelling) == 0) spellings_.push_back(spelling);
}

std::string Definition::title() const {
  return is_plain_text(kind_ + name_) ? "the " + kind_ + " " + quoted_name(name_)
                                      : "an object with a control character in its name";
}

std::string Definition::removal() const {
  return "DROP " + to_upper(kind_) + " IF EXISTS main." + quoted_name(name_) + ";\n";
}

std::string Definition::exists(StoredEncoding encoding) const {
  std::string sql = "EXISTS (SELECT 1 FROM main.sqlite_master WHERE sql IN (";
  for (const std::string& spelling : spellings_) {
    append_exact_literal(sql, spelling, encoding);
    sql += &spelling == &spellings_.back() ? "))" : ", ";
  }
  return sql;
}

}  // namespace quorate::diff
