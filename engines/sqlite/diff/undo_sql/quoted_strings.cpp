#include "engines/sqlite/diff/undo_sql/quoted_strings.hpp"

#include <algorithm>
#include <functional>
#include <initializer_list>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/statement_text.hpp"

namespace quorate::diff {
namespace {

struct TokenPlace {
  SqlToken previous = {};
  SqlToken token = {};
  SqlToken next = {};
  // The parentheses that are open before the token.
  int depth = 0;
};

bool is_among(const SqlToken& token, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&token](std::string_view word) { return token.is(word); });
}

bool is_quoted_string(const TokenPlace& place, const ColumnNames& columns) {
  const std::string name = unquoted(place.token.text);
  return place.token.text.starts_with('"') && !columns.contains(name) &&
         !is_among({.text = name}, {"rowid", "_rowid_", "oid"}) &&
         !is_among(place.previous, {".", "AS", "COLLATE", "IN"}) &&
         !is_among(place.next, {".", "("});
}

// `is_expression` sees each token in turn, and says whether it is part of an expression.
std::string requote(std::string_view sql, const ColumnNames& columns,
                    const std::function<bool(const TokenPlace&)>& is_expression,
                    const std::function<bool(const TokenPlace&)>& needs_plus = {}) {
  std::string text;
  SqlLexer lexer(sql);
  TokenPlace place;
  while (const SqlToken token = lexer.next_or_gap()) {
    if (token.is_gap()) {
      text += token.text;
      continue;
    }
    place.previous = std::exchange(place.token, token);
    place.next = SqlLexer(lexer.rest()).next();
    if (is_expression(place) && is_quoted_string(place, columns)) {
      if (needs_plus && needs_plus(place)) text += '+';
      text += quoted_text(unquoted(token.text));
    } else {
      text += token.text;
    }
    place.depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
  }
  return text;
}

// A query brings names that only the whole schema knows.
bool has_own_query(std::string_view sql) {
  SqlLexer lexer(sql);
  SqlToken previous;
  for (SqlToken token = lexer.next(); token; previous = std::exchange(token, lexer.next())) {
    if (token.is("SELECT") || (token.is("FROM") && !is_among(previous, {"DELETE", "DISTINCT"})))
      return true;
  }
  return false;
}

std::string requote_clauses(std::string_view sql, const ColumnNames& columns) {
  if (has_own_query(sql)) return std::string(sql);
  bool has_begun = false;
  return requote(sql, columns, [&has_begun](const TokenPlace& place) {
    return has_begun |= is_among(place.token, {"SET", "VALUES", "WHEN", "WHERE"});
  });
}

}  // namespace

std::string requote_table(std::string_view sql, const ColumnNames& columns) {
  bool is_inside = false;
  return requote(sql, columns, [&is_inside](const TokenPlace& place) {
    if (place.depth == 1)
      is_inside = place.token.is("(") && is_among(place.previous, {"AS", "CHECK"});
    return is_inside;
  });
}

std::string requote_index(std::string_view sql, const ColumnNames& columns) {
  bool has_begun = false;
  // As a whole term, even a string in single quotes would name a column.
  const auto is_term = [](const TokenPlace& place) {
    return place.depth == 1 && is_among(place.previous, {"(", ","}) &&
           is_among(place.next, {")", ",", "ASC", "COLLATE", "DESC"});
  };
  bool is_filter = false;
  return requote(
      sql, columns,
      [&](const TokenPlace& place) {
        is_filter |= place.token.is("WHERE");
        return has_begun |= place.token.is("(");
      },
      [&](const TokenPlace& place) { return !is_filter && is_term(place); });
}

std::string requote_trigger_head(std::string_view sql) {
  return requote_clauses(sql, {});
}

std::string requote_trigger_step(std::string_view sql, std::string_view virtual_table) {
  if (!is_among(SqlLexer(sql).next(), {"DELETE", "UPDATE"})) return requote_clauses(sql, {});
  // Another program's module may have any columns.
  const std::string module = module_of(virtual_table);
  if (!module.starts_with("fts") && !module.starts_with("rtree")) return std::string(sql);
  ColumnNames columns{"__langid", "content", "docid", "rank"};
  SqlLexer lexer(virtual_table);
  while (const SqlToken token = lexer.next()) columns.insert(unquoted(token.text));
  return requote_clauses(sql, columns);
}

}  // namespace quorate::diff
