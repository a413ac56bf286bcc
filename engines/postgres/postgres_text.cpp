#include "engines/postgres/postgres_text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/sql/sql_lexer.hpp"
#include "base/util/ascii.hpp"

namespace quorate {
namespace {

constexpr std::string_view kOwnTables = "_cluster_";
// As in CREATE UNLOGGED TABLE.
constexpr std::size_t kOpeningWords = 3;

bool is_in(std::span<const std::string_view> words, std::string_view word) {
  return std::ranges::find(words, word) != words.end();
}

// Copies SQL token by token and replaces the placeholders.
class Translation {
 public:
  Translation(std::string_view sql, bool has_parameters)
      : lexer_(sql, SqlDialect::postgres), has_parameters_(has_parameters) {}

  Result<PostgresText> run() {
    while (const SqlToken token = lexer_.next_or_gap()) text_.sql += translate(token);
    if (refusal_) return fail(std::move(*refusal_));
    return std::move(text_);
  }

 private:
  std::string translate(const SqlToken& token) {
    using Kind = SqlToken::Kind;
    // PostgreSQL gets the statement from its first word on. So it cannot find another first word
    // in what counts as a comment here.
    if (token.is_gap() && !has_begun_) return "";
    if (token.is("??")) return "?";
    if (token.kind == Kind::placeholder && takes_placeholders()) return placeholder(token.text);
    if (token.kind == Kind::quoted_name) check_name(token.text.substr(1, token.text.size() - 2));
    if (token.kind == Kind::word) {
      const std::string word = to_lower(token.text);
      check_name(word);
      if (!std::exchange(has_begun_, true)) classify(word);
      follow_definition(word);
    }
    return std::string(token.text);
  }

  void check_name(std::string_view name) {
    const std::string word = to_lower(name);
    const bool is_temporary =
        word == "pg_temp" || ((word == "temp" || word == "temporary") &&
                              (previous_word_ == "create" || previous_word_ == "into" ||
                               previous_word_ == "local" || previous_word_ == "global"));
    const bool sets = word == "set_config";
    const bool outlives = (sets && !is_last_argument_true()) ||
                          word.starts_with("pg_advisory_lock") ||
                          word.starts_with("pg_try_advisory_lock");
    if (word.starts_with(kOwnTables))
      refuse("The tables that begin with _cluster_ belong to Quorate.");
    if (is_temporary || outlives)
      refuse("What outlives a transaction without being stored would reach other clients.");
    text_.returns = text_.returns || word == "returning";
    previous_word_ = word;
  }

  // Whether the last argument in the next parentheses is TRUE.
  bool is_last_argument_true() const {
    SqlLexer ahead = lexer_;
    std::size_t depth = 0;
    std::array<SqlToken, 2> last;
    while (const SqlToken token = ahead.next()) {
      if (token.is("(")) ++depth;
      if (token.is(")") && --depth == 0) return last[0].is(",") && last[1].is("true");
      last = {last[1], token};
    }
    return false;
  }

  // After SET: whether LOCAL follows as a keyword, and not as a part of a setting's name.
  bool is_local() const {
    SqlLexer ahead = lexer_;
    return ahead.next().is("local") && !ahead.next().is(".");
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
    if (word == "set" && is_local()) return;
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
  std::string placeholder(std::string_view written) {
    const std::string_view name = written.substr(1);
    Placeholders& known = text_.placeholders;
    // PostgreSQL's own form.
    if (!name.empty() && is_digit(name.front())) {
      std::size_t number = 0;
      std::from_chars(name.data(), name.data() + name.size(), number);
      if (number <= kMaxParametersPerRow && number > known.size()) known.resize(number);
      return std::string(written);
    }
    auto found = name.empty() ? known.end() : std::ranges::find(known, name);
    if (found == known.end()) found = known.emplace(known.end(), name);
    has_begun_ = true;
    return "$" + std::to_string(found - known.begin() + 1);
  }

  // Of the definitions, PostgreSQL binds parameters only in CALL and CREATE TABLE ... AS.
  void follow_definition(const std::string& word) {
    if (opening_.size() < kOpeningWords) opening_.push_back(word);
    const bool creates_table =
        opening_.front() == "create" && std::ranges::count(opening_, "table") != 0;
    can_bind_ = can_bind_ || opening_.front() == "call" || (creates_table && word == "as");
  }

  // Otherwise `?` in a definition is an operator, and $1 belongs to a function.
  bool takes_placeholders() const {
    return !has_begun_ || text_.kind != PostgresKind::definition || (can_bind_ && has_parameters_);
  }

  void refuse(std::string why) {
    if (!refusal_) refusal_ = Error{.code = ErrorCode::forbidden_sql, .message = std::move(why)};
  }

  SqlLexer lexer_;
  const bool has_parameters_;
  PostgresText text_;
  std::vector<std::string> opening_;
  bool can_bind_ = false;
  bool has_begun_ = false;
  std::string previous_word_;
  std::optional<Error> refusal_;
};

}  // namespace

Result<PostgresText> read_postgres_text(std::string_view sql, bool has_parameters) {
  return Translation(sql, has_parameters).run();
}

}  // namespace quorate
