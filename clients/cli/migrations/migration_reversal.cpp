#include "clients/cli/migrations/migration_reversal.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/sql/sql_words.hpp"
#include "base/util/quoting.hpp"
#include "clients/cli/migrations/migration_words.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxRemarkBytes = 400;

// The tables, columns, rows and other objects that a statement adds and removes. What it changes is
// in both lists.
struct StatementEffects {
  std::vector<std::string> added = {};
  std::vector<std::string> removed = {};
};

class EffectReader {
 public:
  EffectReader(std::string_view statement, SqlDialect dialect)
      : lexer_(statement, dialect), token_(lexer_.next()) {}

  StatementEffects read() {
    if (take({"create"})) return {.added = {take_name()}};
    if (take({"insert", "replace"})) return {.added = {take_rows()}};
    if (take({"delete", "truncate"})) return {.removed = {take_rows()}};
    if (take({"update"})) return change_of(take_rows());
    if (take({"alter"})) return read_alteration();
    if (!take({"drop"})) return {};
    StatementEffects effects{.removed = {take_name()}};
    while (take({","})) effects.removed.push_back(take_name());
    return effects;
  }

 private:
  static StatementEffects change_of(const std::string& object) {
    return {.added = {object}, .removed = {object}};
  }

  StatementEffects read_alteration() {
    const std::string table = take_name();
    const auto take_column = [&] { return table + "." + take_name(); };
    if (take({"add"})) return {.added = {take_column()}};
    if (take({"drop"})) return {.removed = {take_column()}};
    if (take({"alter"})) return change_of(take_column());
    if (!take({"rename"})) return {};
    if (take({"to"})) return {.added = {take_name()}, .removed = {table}};
    const std::string former = take_column();
    take({"to"});
    return {.added = {take_column()}, .removed = {former}};
  }

  bool take(std::initializer_list<std::string_view> words) {
    if (!is_among(to_lower(token_.text), words)) return false;
    token_ = lexer_.next();
    return true;
  }

  // Returns the name after the keywords, in lower case and without its schema.
  std::string take_name() {
    while (take({"or", "replace", "ignore", "unique", "virtual", "unlogged", "materialized"})) {
    }
    take({"table", "index", "view", "trigger", "column", "constraint", "into", "from", "type",
          "domain", "sequence", "schema", "function", "procedure", "extension", "policy"});
    while (take({"concurrently", "if", "not", "exists", "only"})) {
    }
    std::string name;
    do {
      name = token_ ? to_lower(unquoted(std::exchange(token_, lexer_.next()).text)) : "";
    } while (take({"."}));
    return name;
  }

  std::string take_rows() { return "rows of " + take_name(); }

  SqlLexer lexer_;
  SqlToken token_;
};

bool speaks_of_going_back(const std::vector<std::string>& words) {
  return std::ranges::any_of(words, [](const std::string& word) {
    return is_down_word(word) ||
           is_among(word, {"roll", "backward", "backwards", "reverse", "teardown"});
  });
}

class ReversalFinder {
 public:
  void add_comment(std::string_view comment, std::size_t place) {
    // No-break spaces, dashes and drawn lines separate words too.
    std::string text(comment.substr(0, kMaxRemarkBytes));
    std::ranges::replace_if(text, [](char c) { return !is_ascii(c); }, ' ');
    std::vector<std::string> words = words_of(text);
    std::erase_if(words, [](const std::string& word) {
      return is_digit(word.front()) || is_among(word, {"migration", "section", "step", "begin"});
    });
    if (words.empty()) return;
    if (is_among(words[0], {"down", "downs"})) heading_ = place;
    if (words[0].starts_with("down") || speaks_of_going_back(words)) remark_ = place;
    // In Liquibase's files, a comment "rollback" belongs to the changeset above it.
    if (words[0] == "changeset") remark_.reset();
  }

  // Returns the comment across which the statement reverses another.
  std::optional<std::size_t> add_statement(const StatementEffects& effects, std::size_t place) {
    if (heading_ && (is_above(added_, effects.removed, *heading_) ||
                     is_above(removed_, effects.added, *heading_)))
      return heading_;
    const bool renames_back = remark_ && !effects.removed.empty() &&
                              effects.added != effects.removed &&
                              is_above(removed_, effects.added, *remark_);
    if (!effects.added.empty() && !renames_back) remark_.reset();
    if (remark_ && is_above(added_, effects.removed, *remark_)) return remark_;
    for (const std::string& object : effects.added) added_.emplace(object, place);
    for (const std::string& object : effects.removed) removed_.emplace(object, place);
    return std::nullopt;
  }

 private:
  // The offset of the first statement for each object.
  using Places = std::map<std::string, std::size_t>;

  static bool is_above(const Places& places, const std::vector<std::string>& objects,
                       std::size_t comment) {
    return std::ranges::any_of(objects, [&](const std::string& object) {
      const auto found = places.find(object);
      return found != places.end() && found->second < comment;
    });
  }

  Places added_;
  Places removed_;
  // The last comment that begins with "down", and the last one that speaks of going back.
  std::optional<std::size_t> heading_;
  std::optional<std::size_t> remark_;
};

}  // namespace

std::optional<std::size_t> find_reversal(std::string_view sql, SqlDialect dialect) {
  ReversalFinder finder;
  for (std::size_t at = 0; at < sql.size();) {
    const SqlScan scan = scan_sql(sql.substr(at), dialect);
    SqlLexer above(sql.substr(at, scan.has_statement ? scan.begin : scan.end), dialect);
    while (const SqlToken token = above.next_or_gap()) {
      if (token.kind == SqlToken::Kind::comment)
        finder.add_comment(token.text, at + above.offset() - token.text.size());
    }
    if (scan.has_statement) {
      EffectReader reader(sql.substr(at + scan.begin, scan.end - scan.begin), dialect);
      if (const auto comment = finder.add_statement(reader.read(), at + scan.begin)) return comment;
    }
    at += scan.end;
  }
  return std::nullopt;
}

}  // namespace quorate
