#include "server/api/sql_words.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>

namespace quorate {
namespace {

constexpr std::size_t kFirstWords = 6;

bool is_word(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '$' ||
         static_cast<unsigned char>(c) >= 0x80;
}

std::string upper(std::string_view word) {
  std::string text(word);
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return std::toupper(c); });
  return text;
}

bool is_verb(std::string_view word) {
  return word == "SELECT" || word == "VALUES" || word == "INSERT" || word == "REPLACE" ||
         word == "UPDATE" || word == "DELETE";
}

}  // namespace

SqlScan scan_sql(std::string_view text, SqlDialect dialect) {
  const bool is_postgres = dialect == SqlDialect::postgres;
  SqlScan scan;
  // The body of a trigger or function can contain whole statements. It begins with BEGIN, and ends
  // with "; END".
  int depth = 0;
  bool may_have_body = false;
  bool is_in_body = false;
  std::string_view before;
  std::string_view last;
  std::size_t at = 0;
  while (at < text.size()) {
    if (const std::size_t gap = skip_gap(text, at, dialect); gap != at) {
      at = gap;
      continue;
    }
    const std::size_t begin = at++;
    if (!scan.has_statement) scan.begin = begin;
    const char first = text[begin];
    const std::size_t end = is_postgres ? skip_dollar_quoted(text, begin) : begin;
    if (end != begin) {
      at = end;
      scan.has_statement = true;
      continue;
    }
    const bool is_placeholder = first == '?' || first == ':' || first == '@' || first == '$';
    if (is_quote(first, dialect)) {
      at = skip_quoted(text, begin, dialect);
    } else if (is_word(first) || is_placeholder) {
      while (at < text.size() && is_word(text[at])) ++at;
    }
    const std::string_view token = text.substr(begin, at - begin);
    if (token == ";") {
      // CREATE RULE has its commands in parentheses.
      const bool is_end =
          (!is_in_body || (upper(last) == "END" && before == ";")) && !(is_postgres && depth > 0);
      scan.is_ended = is_end && scan.has_statement;
      if (scan.is_ended) break;
    } else {
      scan.has_statement = true;
    }
    depth += token == "(" ? 1 : token == ")" ? -1 : 0;
    if (scan.verb.empty() || (scan.verb == "WITH" && depth == 0 && is_verb(upper(token))))
      scan.verb = upper(token);
    if (is_placeholder && (first == '?' || token.size() > 1)) scan.placeholders.emplace_back(token);
    if (scan.words.size() < kFirstWords && token != ";") {
      scan.words.push_back(upper(token));
      if (scan.words.size() == 4 && scan.words[0] == "PRAGMA" && scan.words[2] == "." &&
          unquoted(scan.words[1]) == "MAIN")
        scan.words.erase(scan.words.begin() + 1, scan.words.begin() + 3);
      const std::string& word = scan.words.back();
      may_have_body =
          may_have_body || (scan.words.front() == "CREATE" &&
                            (word == "TRIGGER" || word == "FUNCTION" || word == "PROCEDURE"));
    }
    is_in_body = is_in_body || (may_have_body && upper(token) == "BEGIN");
    before = last;
    last = token;
  }
  scan.end = at;
  return scan;
}

bool is_commit(const SqlScan& scan) {
  return !scan.words.empty() && (scan.words.front() == "COMMIT" || scan.words.front() == "END");
}

bool is_rollback(const SqlScan& scan) {
  return !scan.words.empty() && scan.words.front() == "ROLLBACK" &&
         std::ranges::find(scan.words, "TO") == scan.words.end();
}

std::string unquoted(const std::string& word) {
  if (word.size() < 2 || !is_quote(word.front(), SqlDialect::sqlite)) return word;
  std::string text;
  for (std::size_t i = 1; i + 1 < word.size(); ++i) {
    text += word[i];
    // Two quotes are one.
    if (word[i] == word.front()) ++i;
  }
  return text;
}

bool is_off(const std::string& word) {
  const std::string value = unquoted(word);
  const bool is_number = !value.empty() && std::isdigit(static_cast<unsigned char>(value[0])) != 0;
  if (is_number) return std::strtol(value.c_str(), nullptr, 0) == 0;
  return value == "OFF" || value == "FALSE" || value == "NO";
}

}  // namespace quorate
