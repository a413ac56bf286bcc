#include "clients/cli/shell/session/destructive_sql.hpp"

#include "base/util/quoting.hpp"

namespace quorate {
namespace {

// Reads the tokens of a statement that are outside of parentheses.
class OuterTokens {
 public:
  OuterTokens(std::string_view sql, SqlDialect dialect) : lexer_(sql, dialect), dialect_(dialect) {
    advance();
  }

  // Passes the next token if it is this word.
  bool skip(std::string_view word) {
    if (!next_.is(word)) return false;
    advance();
    return true;
  }
  // Passes all tokens up to and including this word. Returns false if there is none.
  bool skip_to(std::string_view word) {
    while (next_ && !next_.is(word)) advance();
    return skip(word);
  }
  void skip_if_exists() {
    // IF may be a name.
    if (OuterTokens ahead = *this; ahead.skip("IF") && ahead.skip("EXISTS")) *this = ahead;
  }
  std::string_view take() {
    const std::string_view text = next_.text;
    advance();
    return text;
  }

  std::vector<std::string> take_tables() {
    const bool is_sqlite = dialect_ == SqlDialect::sqlite;
    std::vector<std::string> tables;
    skip_if_exists();
    do {
      if (!is_sqlite) skip("ONLY");
      std::string name(take());
      while (skip(".")) {
        if (is_sqlite)
          name = take();
        else
          name.append(".").append(take());
      }
      skip("*");
      tables.push_back(is_sqlite ? unquoted(name) : name);
    } while (skip(","));
    return tables;
  }

 private:
  void advance() {
    next_ = lexer_.next();
    for (int depth = 0; next_ && (depth > 0 || next_.is("(")); next_ = lexer_.next()) {
      if (next_.is("(")) ++depth;
      if (next_.is(")")) --depth;
    }
  }

  SqlLexer lexer_;
  SqlDialect dialect_;
  SqlToken next_;
};

// Follows the name of the table in ALTER TABLE. PostgreSQL allows several actions.
std::vector<std::string> dropped_columns(OuterTokens& tokens) {
  std::vector<std::string> columns;
  do {
    if (!tokens.skip("DROP") || tokens.skip("CONSTRAINT")) continue;
    tokens.skip("COLUMN");
    tokens.skip_if_exists();
    columns.emplace_back(tokens.take());
  } while (tokens.skip_to(","));
  return columns;
}

}  // namespace

std::optional<DestructiveSql> find_destruction(std::string_view sql, const SqlScan& scan,
                                               SqlDialect dialect) {
  using Kind = DestructiveSql::Kind;
  OuterTokens tokens(sql, dialect);
  const auto has = [&](const char* word) { return OuterTokens(sql, dialect).skip_to(word); };
  if ((scan.verb == "DELETE" || scan.verb == "UPDATE") && !has("WHERE") && !has("LIMIT")) {
    if (scan.verb == "UPDATE") return DestructiveSql{.kind = Kind::update};
    tokens.skip_to("FROM");
    return DestructiveSql{.kind = Kind::delete_rows, .tables = tokens.take_tables()};
  }
  const bool is_postgres = dialect == SqlDialect::postgres;
  const bool is_drop = tokens.skip("DROP");
  DestructiveSql found;
  if (is_postgres && tokens.skip("TRUNCATE")) {
    tokens.skip("TABLE");
    found = {.kind = Kind::truncate, .tables = tokens.take_tables()};
  } else if (tokens.skip("ALTER")) {
    if (!tokens.skip("TABLE")) return std::nullopt;
    found = {.kind = Kind::drop_column, .tables = tokens.take_tables()};
    found.columns = dropped_columns(tokens);
    if (found.columns.empty()) return std::nullopt;
  } else if (is_drop && tokens.skip("TABLE")) {
    found = {.kind = Kind::drop_table, .tables = tokens.take_tables()};
  } else if (is_drop && is_postgres && (tokens.skip("OWNED") || tokens.skip_to("CASCADE"))) {
    found = {.kind = Kind::drop_dependents};
  } else {
    return std::nullopt;
  }
  found.has_cascade = is_postgres && has("CASCADE");
  return found;
}

}  // namespace quorate
