#include "clients/cli/migrations/migration_directives.hpp"

#include <algorithm>
#include <sstream>
#include <string>

#include "base/util/ascii.hpp"
#include "clients/cli/migrations/migration_words.hpp"

namespace quorate {
namespace {

// Both take a comment in lower case, without its dashes, and return the part that is not
// understood, or nothing.

std::string unknown_to_atlas(const std::string& comment) {
  if (!comment.starts_with("atlas:")) return "";
  const std::string name = comment.substr(0, comment.find_first_of(" \t"));
  // Prose has a blank after the colon.
  return is_among(name, {"atlas:", "atlas:nolint", "atlas:txmode", "atlas:sum"}) ? "" : name;
}

std::string unknown_to_liquibase(const std::string& comment) {
  std::istringstream words(comment);
  std::string first;
  words >> first;
  if (first.starts_with("precondition") || first.starts_with("ignorelines") ||
      is_among(first, {"property", "include", "includeall"}))
    return first;
  std::string author_and_id;
  if (first != "changeset" || !(words >> author_and_id)) return "";
  for (std::string word; words >> word;) {
    const std::string name = word.substr(0, word.find(':'));
    const bool is_harmless =
        is_among(name, {"splitstatements", "stripcomments", "runintransaction", "logicalfilepath"});
    if (name != word && !is_harmless) return name;
  }
  return "";
}

}  // namespace

Result<void> check_directives(std::string_view file, SqlDialect dialect) {
  bool is_liquibase = false;
  SqlLexer lexer(file, dialect);
  while (const SqlToken token = lexer.next_or_gap()) {
    if (token.kind != SqlToken::Kind::comment || !token.text.starts_with("--")) continue;
    const std::string_view line = token.text.substr(0, token.text.find_first_of("\r\n"));
    const std::string comment = to_lower(trim_blanks(line.substr(2)));
    is_liquibase |= comment.starts_with("liquibase formatted");
    std::string unknown = unknown_to_atlas(comment);
    if (unknown.empty() && is_liquibase) unknown = unknown_to_liquibase(comment);
    if (unknown.empty()) continue;
    const auto number =
        std::ranges::count(file.substr(0, lexer.offset() - token.text.size()), '\n');
    return fail(ErrorCode::malformed_request,
                "Line " + std::to_string(number + 1) + ": The directive " + unknown +
                    " is not supported, and without it other SQL might run than its tool would "
                    "run. Take it out, or leave the file out with --skip.");
  }
  return {};
}

}  // namespace quorate
