#include "server/api/ingest/insert_pattern.hpp"

#include <algorithm>
#include <unordered_set>

#include "base/util/quoting.hpp"

namespace quorate {
namespace {

// Reads a list up to its closing parenthesis. Returns nothing if that is missing.
std::vector<std::string> take_list_items(SqlLexer& lexer) {
  std::vector<std::string> items(1);
  std::size_t depth = 0;
  while (const SqlToken token = lexer.next_or_gap()) {
    if (depth == 0 && token.is(")")) return items;
    if (depth == 0 && token.is(",")) {
      items.emplace_back();
      continue;
    }
    if (token.is("(") || token.is("[")) ++depth;
    if (token.is(")") || token.is("]")) --depth;
    items.back() += token.text;
  }
  return {};
}

std::string sole_placeholder(std::string_view value, SqlDialect dialect) {
  SqlLexer lexer(value, dialect);
  const SqlToken token = lexer.next();
  const bool is_named = token.kind == SqlToken::Kind::placeholder && !token.text.starts_with('?');
  return is_named && !lexer.next() ? std::string(token.text.substr(1)) : "";
}

}  // namespace

std::optional<InsertPattern> InsertPattern::parse(std::string_view sql, SqlDialect dialect) {
  SqlLexer lexer(sql, dialect);
  SqlToken token = lexer.next();
  if (!token.is("INSERT") && !token.is("REPLACE")) return std::nullopt;
  while (token && !token.is("INTO")) token = lexer.next();
  InsertPattern pattern;
  pattern.sql_ = sql;
  pattern.table_ = unquoted(lexer.next().text);
  // A schema or an alias may follow.
  for (;;) {
    pattern.head_ = sql.substr(0, lexer.offset());
    token = lexer.next();
    if (!token || token.is("(") || token.is("VALUES") || token.is("SELECT")) break;
    if (token.is(".")) pattern.table_.clear();
  }
  if (token.is("(")) {
    pattern.columns_ = take_list_items(lexer);
    token = lexer.next();
  }
  if (!token.is("VALUES") || !lexer.next().is("(")) return std::nullopt;
  pattern.values_ = take_list_items(lexer);
  pattern.tail_ = lexer.rest();
  for (const std::string& value : pattern.values_)
    pattern.placeholders_.push_back(sole_placeholder(value, dialect));
  const bool has_columns = pattern.columns_.empty()
                               ? !pattern.table_.empty()
                               : pattern.columns_.size() == pattern.values_.size();
  if (!has_columns || lexer.next().is(",") ||
      std::ranges::all_of(pattern.placeholders_, [](const auto& name) { return name.empty(); }))
    return std::nullopt;
  return pattern;
}

bool InsertPattern::name_columns(const std::vector<std::string>& names) {
  for (const std::string& name : names) columns_.push_back(quoted_name(name));
  return columns_.size() == values_.size();
}

std::string InsertPattern::with_only(const std::vector<std::string>& names) const {
  const std::unordered_set<std::string_view> given(names.begin(), names.end());
  std::string columns;
  std::string values;
  std::size_t kept = 0;
  for (std::size_t i = 0; i < values_.size(); ++i) {
    if (!placeholders_[i].empty() && !given.contains(placeholders_[i])) continue;
    columns.append(kept == 0 ? "" : ",").append(columns_[i]);
    values.append(kept++ == 0 ? "" : ",").append(values_[i]);
  }
  if (kept == values_.size()) return sql_;
  if (kept == 0) return head_ + " DEFAULT VALUES" + tail_;
  return head_ + " (" + columns + ") VALUES (" + values + ")" + tail_;
}

}  // namespace quorate
