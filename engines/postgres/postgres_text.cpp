#include "engines/postgres/postgres_text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <span>
#include <utility>

#include "core/sql/sql_gaps.hpp"

namespace quorate {
namespace {

constexpr std::string_view kOwnTables = "_cluster_";

bool is_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' || (c & 0x80) != 0;
}
bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
bool is_in_name(char c) {
  return is_letter(c) || is_digit(c) || c == '$';
}

bool is_in(std::span<const std::string_view> words, std::string_view word) {
  return std::ranges::find(words, word) != words.end();
}

std::string lower(std::string_view text) {
  std::string result(text);
  for (char& c : result) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return result;
}

// Copies SQL token by token and replaces the placeholders.
class Translation {
 public:
  explicit Translation(std::string_view sql) : whole_(sql), rest_(sql) {}

  Result<PostgresText> run() {
    while (!rest_.empty()) step();
    if (refusal_) return fail(std::move(*refusal_));
    return std::move(text_);
  }

 private:
  void step() {
    const char c = rest_.front();
    const char next = rest_.size() > 1 ? rest_[1] : '\0';
    const std::size_t at = whole_.size() - rest_.size();
    if (const std::size_t end = skip_gap(whole_, at, SqlDialect::postgres); end != at) {
      // PostgreSQL gets the statement from its first word on. So it cannot find another first word
      // in what counts as a comment here.
      return has_begun_ ? copy(end - at) : replace(end - at, "");
    }
    if (c == '"') return copy_quoted_name(skip_quoted(whole_, at, SqlDialect::postgres) - at);
    if (c == '\'') return copy(skip_quoted(whole_, at, SqlDialect::postgres) - at);
    if (const std::size_t end = skip_dollar_quoted(whole_, at); end != at) return copy(end - at);
    if (c == '$' && is_digit(next)) return numbered_placeholder();
    if (c == '?') return next == '?' ? replace(2, "?") : placeholder(1, "");
    const bool is_named = c == ':' || c == '@' || c == '$';
    if (is_named && is_letter(next) && !text_.sql.ends_with(':')) {
      const std::size_t length = name_length(1);
      return placeholder(length, std::string(rest_.substr(1, length - 1)));
    }
    if (is_letter(c)) return copy_word();
    copy(is_digit(c) ? name_length(0) : 1);
  }

  void copy(std::size_t length) {
    text_.sql += rest_.substr(0, length);
    rest_.remove_prefix(length);
  }
  void replace(std::size_t length, std::string_view with) {
    text_.sql += with;
    rest_.remove_prefix(length);
  }

  std::size_t name_length(std::size_t from) const {
    const auto end = std::ranges::find_if_not(rest_.begin() + static_cast<std::ptrdiff_t>(from),
                                              rest_.end(), is_in_name);
    return static_cast<std::size_t>(end - rest_.begin());
  }

  void copy_quoted_name(std::size_t length) {
    check_name(rest_.substr(1, length - 2));
    copy(length);
  }

  void copy_word() {
    const std::size_t length = name_length(0);
    const std::string_view word = rest_.substr(0, length);
    check_name(word);
    if (!std::exchange(has_begun_, true)) classify(lower(word));
    copy(length);
  }

  void check_name(std::string_view name) {
    const std::string word = lower(name);
    const bool is_temporary =
        word == "pg_temp" || ((word == "temp" || word == "temporary") &&
                              (previous_word_ == "create" || previous_word_ == "into" ||
                               previous_word_ == "local" || previous_word_ == "global"));
    const bool sets = word == "set_config";
    const bool outlives = (sets && last_argument() != "true") ||
                          word.starts_with("pg_advisory_lock") ||
                          word.starts_with("pg_try_advisory_lock");
    if (word.starts_with(kOwnTables))
      refuse("The tables that begin with _cluster_ belong to Quorate.");
    if (is_temporary || outlives)
      refuse("What outlives a transaction without being stored would reach other clients.");
    text_.returns = text_.returns || word == "returning";
    previous_word_ = word;
  }

  // Returns the last word between the next parentheses.
  std::string last_argument() const {
    std::size_t depth = 0;
    for (std::size_t i = 0; i < rest_.size(); ++i) {
      if (rest_[i] == '\'') i = skip_quoted(rest_, i, SqlDialect::postgres) - 1;
      if (rest_[i] == '(') ++depth;
      if (rest_[i] != ')' || --depth != 0) continue;
      std::string_view before = rest_.substr(0, i);
      while (before.ends_with(' ')) before.remove_suffix(1);
      const std::size_t comma = before.find_last_of(", ");
      return lower(before.substr(comma == std::string_view::npos ? 0 : comma + 1));
    }
    return "";
  }

  // Whether the first word after this one is the given one.
  bool is_followed_by(std::size_t length, std::string_view word) const {
    std::string_view after = rest_.substr(length);
    after.remove_prefix(std::min(after.find_first_not_of(" \t\r\n"), after.size()));
    return lower(after.substr(0, word.size())) == word;
  }

  void classify(const std::string& word) {
    constexpr std::array<std::string_view, 5> kQueries{"select", "values", "table", "show",
                                                       "explain"};
    constexpr std::array<std::string_view, 3> kChanges{"update", "delete", "merge"};
    constexpr std::array<std::string_view, 24> kForbidden{
        "begin",     "start",   "commit",  "end",     "rollback",   "abort",
        "savepoint", "release", "prepare", "execute", "deallocate", "declare",
        "fetch",     "move",    "close",   "listen",  "unlisten",   "set",
        "reset",     "discard", "copy",    "vacuum",  "checkpoint", "load"};
    if (word == "set" && is_followed_by(word.size(), "local ")) return;
    if (is_in(kForbidden, word)) {
      refuse(
          "This statement cannot be part of a transaction: Quorate begins and ends them, and its "
          "connections serve many clients.");
    }
    text_.kind = is_in(kQueries, word)   ? PostgresKind::query
                 : is_in(kChanges, word) ? PostgresKind::change
                 : word == "insert"      ? PostgresKind::insertion
                 : word == "with"        ? PostgresKind::with
                                         : PostgresKind::definition;
  }

  // A name that occurs several times is one placeholder.
  void placeholder(std::size_t length, std::string name) {
    if (is_definition()) return copy(length);
    Placeholders& known = text_.placeholders;
    auto found = name.empty() ? known.end() : std::ranges::find(known, name);
    if (found == known.end()) found = known.insert(known.end(), std::move(name));
    replace(length, "$" + std::to_string(found - known.begin() + 1));
    has_begun_ = true;
  }

  // PostgreSQL's own form.
  void numbered_placeholder() {
    const std::size_t length = name_length(1);
    if (is_definition()) return copy(length);
    std::size_t number = 0;
    std::from_chars(rest_.data() + 1, rest_.data() + length, number);
    if (number <= kMaxParametersPerRow && number > text_.placeholders.size())
      text_.placeholders.resize(number);
    copy(length);
  }

  // Those have no parameters, and $1 is one of a function.
  bool is_definition() const { return has_begun_ && text_.kind == PostgresKind::definition; }

  void refuse(std::string why) {
    if (!refusal_) refusal_ = Error{.code = ErrorCode::forbidden_sql, .message = std::move(why)};
  }

  const std::string_view whole_;
  // What has not been translated yet.
  std::string_view rest_;
  PostgresText text_;
  bool has_begun_ = false;
  std::string previous_word_;
  std::optional<Error> refusal_;
};

}  // namespace

Result<PostgresText> read_postgres_text(std::string_view sql) {
  return Translation(sql).run();
}

}  // namespace quorate
