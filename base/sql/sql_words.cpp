#include "base/sql/sql_words.hpp"

#include <algorithm>
#include <cstdlib>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

constexpr std::size_t kFirstWords = 6;

bool is_verb(std::string_view word) {
  return word == "SELECT" || word == "VALUES" || word == "INSERT" || word == "REPLACE" ||
         word == "UPDATE" || word == "DELETE";
}

}  // namespace

SqlScan scan_sql(std::string_view text, SqlDialect dialect) {
  SqlScan scan;
  int depth = 0;
  // The body of a trigger or function can contain whole statements. It begins with BEGIN, and ends
  // with "; END".
  bool may_have_body = false;
  bool is_in_body = false;
  SqlToken before;
  SqlToken last;
  SqlLexer lexer(text, dialect);
  while (const SqlToken token = lexer.next()) {
    if (!scan.has_statement) scan.begin = lexer.offset() - token.text.size();
    if (token.is(";")) {
      // CREATE RULE has its commands in parentheses.
      const bool is_end = (!is_in_body || (last.is("END") && before.is(";"))) &&
                          !(dialect == SqlDialect::postgres && depth > 0);
      scan.is_ended = is_end && scan.has_statement;
      if (scan.is_ended) break;
    } else {
      scan.has_statement = true;
    }
    depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
    if (scan.verb.empty() || (scan.verb == "WITH" && depth == 0 && is_verb(to_upper(token.text))))
      scan.verb = to_upper(token.text);
    if (token.kind == SqlToken::Kind::placeholder) scan.placeholders.emplace_back(token.text);
    if (scan.words.size() < kFirstWords && !token.is(";")) {
      scan.words.push_back(to_upper(token.text));
      if (scan.words.size() == 4 && scan.words[0] == "PRAGMA" && scan.words[2] == "." &&
          unquoted(scan.words[1]) == "MAIN")
        scan.words.erase(scan.words.begin() + 1, scan.words.begin() + 3);
      may_have_body =
          may_have_body || (scan.words.front() == "CREATE" &&
                            (token.is("TRIGGER") || token.is("FUNCTION") || token.is("PROCEDURE")));
    }
    is_in_body = is_in_body || (may_have_body && token.is("BEGIN"));
    before = last;
    last = token;
  }
  scan.end = lexer.offset();
  return scan;
}

bool is_commit(const SqlScan& scan) {
  return !scan.words.empty() && (scan.words.front() == "COMMIT" || scan.words.front() == "END");
}

bool is_rollback(const SqlScan& scan) {
  return !scan.words.empty() && scan.words.front() == "ROLLBACK" &&
         std::ranges::find(scan.words, "TO") == scan.words.end();
}

bool is_off(const std::string& word) {
  const std::string value = unquoted(word);
  const bool is_number = !value.empty() && is_digit(value[0]);
  if (is_number) return std::strtol(value.c_str(), nullptr, 0) == 0;
  return value == "OFF" || value == "FALSE" || value == "NO";
}

}  // namespace quorate
