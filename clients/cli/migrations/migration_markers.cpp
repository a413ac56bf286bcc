#include "clients/cli/migrations/migration_markers.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "clients/cli/migrations/migration_words.hpp"

namespace quorate {
namespace {

using Words = std::vector<std::string>;

// No marker is longer, and a comment can be as long as its file.
constexpr std::size_t kMaxMarkerBytes = 400;

// `words` start with the name of the tool.
MigrationMarker read_annotation(const Words& words) {
  std::string command;
  for (const std::string& word : std::span(words).subspan(1)) {
    if (!is_among(word, {"notransaction", "transaction", "true", "false"})) command += word;
  }
  if (command == "up") return MigrationMarker::up;
  if (command == "down") return MigrationMarker::down;
  if (command == "statementbegin") return MigrationMarker::statement_begin;
  if (command == "statementend") return MigrationMarker::statement_end;
  // NO TRANSACTION and ENVSUB OFF.
  if (command == "no" || command == "envsuboff") return MigrationMarker::none;
  return MigrationMarker::unsupported;
}

MigrationMarker read_heading(Words words) {
  std::erase_if(words, [](const std::string& word) {
    return is_among(word, {"migration", "migrations", "migrate", "goose", "script", "section",
                           "sql", "begin", "start"});
  });
  if (words.empty()) return MigrationMarker::none;
  if (words[0] == "up" || words[0] == "upgrade")
    return words.size() == 1 ? MigrationMarker::up_heading : MigrationMarker::up_remark;
  const bool is_down = words[0] == "down" || words[0] == "downgrade";
  if (std::ranges::all_of(words, is_down_word))
    return is_down ? MigrationMarker::down_heading : MigrationMarker::undo_heading;
  // An unknown tool may put its name first.
  if (words.size() == 2 && words[1] == "up") return MigrationMarker::up_remark;
  const bool ends_with_down = words.size() == 2 && is_down_word(words[1]);
  return is_down || ends_with_down ? MigrationMarker::down_remark : MigrationMarker::none;
}

}  // namespace

MigrationMarker read_marker(std::string_view comment) {
  comment = comment.substr(0, kMaxMarkerBytes);
  const Words words = words_of(comment);
  if (words.empty()) return MigrationMarker::none;
  const std::string_view before(comment.begin(), std::ranges::find_if(comment, is_in_word));
  const std::string_view after = comment.substr(before.size() + words[0].size());
  const bool is_tool = words[0] == "goose" || words[0] == "migrate" || words[0] == "micrate";
  if (is_tool && before.contains('+')) return read_annotation(words);
  const bool has_direction = words.size() == 2 && (words[1] == "up" || words[1] == "down");
  if (has_direction && words[0] == "rambler") return read_annotation(words);
  if (has_direction && before.ends_with('+')) return MigrationMarker::unsupported;
  const std::size_t colon = after.find_first_not_of(" \t");
  if (is_tool && words.size() > 1 && after[colon] == ':') {
    // "-- Migrate: users to accounts" is prose.
    const bool is_prose = after[colon + 1] == ' ' && words[1] != "up" && words[1] != "down";
    if (!is_prose) return read_annotation(words);
  }
  if (before.ends_with('!') && words == Words{"ups"}) return MigrationMarker::up;
  if (before.ends_with('!') && words == Words{"downs"}) return MigrationMarker::down;
  if ((before.ends_with('@') && words[0] == "undo") ||
      words == Words{"create", "above", "drop", "below"})
    return MigrationMarker::divider;
  return read_heading(words);
}

}  // namespace quorate
