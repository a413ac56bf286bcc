#include "engines/sqlite/base/statement_text.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>
#include <vector>

namespace quorate {
namespace {

bool is_space(char c) {
  return c == ' ' || (c >= '\t' && c <= '\r');
}
bool is_word(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '$' ||
         (c & 0x80) != 0;
}

bool equals(std::string_view word, std::string_view upper) {
  return std::ranges::equal(
      word, upper, [](char a, char b) { return std::toupper(static_cast<unsigned char>(a)) == b; });
}

// Splits SQL text into words, quoted strings and single characters. next() returns an empty token
// at the end.
class Scanner {
 public:
  explicit Scanner(std::string_view sql) : rest_(sql) {}

  std::string_view next() {
    skip_blanks();
    if (rest_.empty()) return {};
    std::size_t size = 1;
    if (std::string_view("$@:#").contains(rest_[0])) {
      size = size_of_parameter();
    } else if (is_word(rest_[0])) {
      while (size < rest_.size() && is_word(rest_[size])) ++size;
    } else if (rest_[0] == '\'' || rest_[0] == '"' || rest_[0] == '`' || rest_[0] == '[') {
      std::size_t end = rest_.find(rest_[0] == '[' ? ']' : rest_[0], 1);
      // A doubled quote stands for the quote itself.
      while (rest_[0] != '[' && end < rest_.size() - 1 && rest_[end + 1] == rest_[0])
        end = rest_.find(rest_[0], end + 2);
      size = end == std::string_view::npos ? rest_.size() : end + 1;
    }
    const std::string_view token = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return token;
  }

 private:
  // As in Tcl, a name may have :: in it, and anything but blanks in parentheses at its end.
  std::size_t size_of_parameter() const {
    std::size_t size = 1;
    while (size < rest_.size() && (is_word(rest_[size]) || rest_.substr(size).starts_with("::")))
      size += rest_[size] == ':' ? 2 : 1;
    if (!rest_.substr(size).starts_with('(')) return size;
    return std::min(rest_.find(')', size), rest_.size() - 1) + 1;
  }

  void skip_blanks() {
    for (;;) {
      std::size_t size = 0;
      if (rest_.empty()) return;
      if (is_space(rest_[0])) {
        size = 1;
      } else if (rest_.starts_with("\xEF\xBB\xBF")) {
        // Byte order mark.
        size = 3;
      } else if (rest_.starts_with("--")) {
        size = rest_.find('\n');
      } else if (rest_.starts_with("/*") && rest_.size() > 2) {
        // At the very end of the text, this does not start a comment.
        size = rest_.find("*/", 2);
        if (size != std::string_view::npos) size += 2;
      } else {
        return;
      }
      rest_.remove_prefix(std::min(size, rest_.size()));
    }
  }

  std::string_view rest_;
};

// Returns a name without its quotes, in lower case.
std::string lower_name(std::string_view token) {
  if (token.size() < 2 || is_word(token[0])) return lower_case(token);
  std::string name;
  for (std::size_t i = 1; i + 1 < token.size(); ++i) {
    name += token[i];
    if (token[i] == token[0] && token[0] != '[') ++i;
  }
  return lower_case(name);
}

StatementKind kind_of_verb(std::string_view verb) {
  static constexpr std::array<std::pair<std::string_view, StatementKind>, 8> kVerbs{{
      {"SELECT", StatementKind::read},
      {"INSERT", StatementKind::insert},
      {"UPDATE", StatementKind::update},
      {"DELETE", StatementKind::remove},
      {"REPLACE", StatementKind::insert},
      {"VALUES", StatementKind::read},
      {"EXPLAIN", StatementKind::read},
      {"PRAGMA", StatementKind::read},
  }};
  for (const auto& [name, kind] : kVerbs) {
    if (equals(verb, name)) return kind;
  }
  return StatementKind::other;
}

std::string_view first_word(Scanner& scanner) {
  std::string_view word = scanner.next();
  while (word == ";") word = scanner.next();
  return word;
}

}  // namespace

std::string lower_case(std::string_view name) {
  std::string lower(name);
  for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return lower;
}

bool is_alter_table(std::string_view sql) {
  Scanner scanner(sql);
  return equals(first_word(scanner), "ALTER");
}

bool is_savepoint(std::string_view sql) {
  Scanner scanner(sql);
  return equals(first_word(scanner), "SAVEPOINT");
}

bool is_vacuum(std::string_view sql) {
  Scanner scanner(sql);
  if (!equals(first_word(scanner), "VACUUM")) return false;
  std::string_view word = scanner.next();
  if (lower_name(word) == "main") word = scanner.next();
  while (word == ";") word = scanner.next();
  return word.empty();
}

std::optional<Pragma> pragma_of(std::string_view sql) {
  Scanner scanner(sql);
  if (!equals(first_word(scanner), "PRAGMA")) return std::nullopt;
  Pragma pragma{.name = lower_name(scanner.next()), .value = {}};
  std::string_view word = scanner.next();
  if (word == "." && pragma.name == "main") {
    pragma.name = lower_name(scanner.next());
    word = scanner.next();
  }
  if (const bool is_call = word == "("; is_call || word == "=") {
    word = scanner.next();
    if (word == "=") word = scanner.next();
    pragma.value = word == "-" ? "-" : "";
    if (word == "-" || word == "+") word = scanner.next();
    if (word.empty() || (word.size() == 1 && !is_word(word[0]))) return std::nullopt;
    *pragma.value += lower_name(word);
    if (is_call && scanner.next() != ")") return std::nullopt;
    word = scanner.next();
  }
  while (word == ";") word = scanner.next();
  return word.empty() ? std::optional(std::move(pragma)) : std::nullopt;
}

StatementKind kind_of(std::string_view sql) {
  Scanner scanner(sql);
  std::string_view word = first_word(scanner);
  if (!equals(word, "WITH")) return kind_of_verb(word);
  // The verb is the first word, other than AS, that directly follows the closing parenthesis of a
  // common table expression.
  int depth = 0;
  std::string_view before;
  for (word = scanner.next(); !word.empty(); before = word, word = scanner.next()) {
    if (depth == 0 && before == ")" && kind_of_verb(word) != StatementKind::other)
      return kind_of_verb(word);
    if (word == "(") ++depth;
    if (word == ")") --depth;
  }
  return StatementKind::other;
}

std::size_t comparisons_of(std::string_view sql) {
  static constexpr std::array<std::string_view, 9> kAggregates{
      "AVG", "COUNT", "GROUP_CONCAT", "JSON_GROUP_ARRAY", "JSON_GROUP_OBJECT", "MAX",
      "MIN", "SUM",   "TOTAL"};
  Scanner scanner(sql);
  // For each open parenthesis, whether its commas separate terms that SQLite compares.
  std::vector<bool> is_counted{false};
  std::size_t words = 0;
  std::size_t terms = 0;
  std::size_t aggregates = 0;
  // Without a SELECT, min() and max() are not aggregates.
  bool has_select = false;
  for (std::string_view word = scanner.next(); !word.empty(); word = scanner.next(), ++words) {
    if (word == "(") {
      is_counted.push_back(false);
    } else if (word == ")") {
      if (is_counted.size() > 1) is_counted.pop_back();
    } else if (word == ",") {
      if (is_counted.back()) ++terms;
    } else if (equals(word, "SELECT")) {
      has_select = true;
      is_counted.back() = false;
    } else if (equals(word, "BY") || equals(word, "DISTINCT")) {
      is_counted.back() = true;
      ++terms;
    } else if (std::ranges::any_of(kAggregates,
                                   [&](std::string_view name) { return equals(word, name); })) {
      ++aggregates;
    }
  }
  return (terms + (has_select ? aggregates : 0)) * words;
}

bool may_generate_columns(std::string_view sql) {
  Scanner scanner(sql);
  std::string_view before;
  for (std::string_view word = scanner.next(); !word.empty();
       before = word, word = scanner.next()) {
    if (word == "(" && equals(before, "AS")) return true;
  }
  return false;
}

TableOptions options_of(std::string_view definition) {
  TableOptions options;
  Scanner scanner(definition);
  for (std::string_view word = scanner.next(); !word.empty(); word = scanner.next()) {
    if (word == ")") options = {};
    options.without_rowid |= equals(word, "WITHOUT");
    options.is_strict |= equals(word, "STRICT");
  }
  return options;
}

std::string module_of(std::string_view definition) {
  Scanner scanner(definition);
  for (std::string_view word = scanner.next(); !word.empty(); word = scanner.next()) {
    if (equals(word, "USING")) return lower_name(scanner.next());
  }
  return {};
}

std::string content_of(std::string_view definition) {
  Scanner scanner(definition);
  std::string_view before;
  for (std::string_view word = scanner.next(); !word.empty(); word = scanner.next()) {
    if (word == "=" && equals(before, "CONTENT")) return lower_name(scanner.next());
    before = word;
  }
  return {};
}

std::size_t count_tokens(std::string_view sql) {
  std::size_t tokens = 0;
  for (Scanner scanner(sql); !scanner.next().empty();) ++tokens;
  return tokens;
}

bool is_blank(std::string_view sql) {
  Scanner scanner(sql);
  for (std::string_view token = scanner.next(); !token.empty(); token = scanner.next()) {
    if (token != ";") return false;
  }
  return true;
}

}  // namespace quorate
