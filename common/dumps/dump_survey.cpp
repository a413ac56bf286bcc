#include "common/dumps/dump_survey.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <vector>

#include "common/dumps/carriage_returns.hpp"

namespace quorate {
namespace {

// No schema that a node accepts is that large.
constexpr std::size_t kMostDefinitionBytes = 64UL * 1024 * 1024;
// What remembering a definition takes, beside its text.
constexpr std::size_t kBytesPerDefinition = 256;

// Returns where the first statement ends, several times faster than the lexer. Returns 0 if it does
// not end, or may have a comment or a name in brackets.
std::size_t end_of_plain_row(std::string_view text) {
  for (std::size_t at = 1; at < text.size(); ++at) {
    const char c = text[at];
    if (c == ';') return at + 1;
    if (c == '[' || c == '/' || (c == '-' && text[at - 1] == '-')) return 0;
    if (c == '\'' || c == '"' || c == '`') at = std::min(text.find(c, at + 1), text.size());
  }
  return 0;
}

}  // namespace

void DumpSurvey::add(std::string_view piece) {
  if (state_ == State::other) return;
  rest_ += piece;
  if (rest_.size() < next_attempt_bytes_) return;
  rest_.erase(0, read(rest_, false));
  if (rest_.size() > kLongestStatementBytes) state_ = State::other;
  if (state_ == State::other) std::string().swap(rest_);
  next_attempt_bytes_ = std::min(2 * rest_.size(), kLongestStatementBytes);
}

std::size_t DumpSurvey::read(std::string_view text, bool is_last) {
  std::size_t at = 0;
  while (state_ != State::other) {
    at = std::min(text.find_first_not_of(" \t\r\n", at), text.size());
    const std::string_view rest = text.substr(at);
    const bool is_like_last = !row_start_.empty() && rest.starts_with(row_start_);
    if (const std::size_t end = is_like_last ? end_of_plain_row(rest) : 0; end != 0) {
      at += end;
      continue;
    }
    const SqlScan scan = scan_sql(rest);
    if (!scan.has_statement || (!scan.is_ended && !is_last)) break;
    row_start_.clear();
    state_ = after(scan, rest.substr(scan.begin, scan.end - scan.begin));
    if (state_ != State::other) at += scan.end;
  }
  bytes_ += at;
  return at;
}

DumpSurvey::State DumpSurvey::after(const SqlScan& scan, std::string_view statement) {
  using Words = std::vector<std::string>;
  if (state_ == State::open) {
    if (is_commit(scan)) return State::committed;
    return belongs(scan, statement) ? State::open : State::other;
  }
  if (scan.words == Words{"BEGIN", "TRANSACTION"}) {
    (state_ == State::without_references ? has_pragma_ : lacks_pragma_) = true;
    return State::open;
  }
  if (state_ == State::without_references) return State::other;
  if (scan.words == Words{"PRAGMA", "FOREIGN_KEYS", "=", "OFF"}) return State::without_references;
  // People add the user_version, which a dump lacks.
  const bool is_setting = scan.verb == "PRAGMA" && scan.words.back() != "OFF";
  return state_ == State::committed && is_setting ? State::committed : State::other;
}

bool DumpSurvey::belongs(const SqlScan& scan, std::string_view statement) {
  if (scan.verb == "ANALYZE") return true;
  if (scan.verb == "PRAGMA") {
    return scan.words.size() > 1 &&
           (scan.words[1] == "WRITABLE_SCHEMA" || scan.words[1] == "IGNORE_CHECK_CONSTRAINTS");
  }
  const DumpedStatement dumped = dumped_statement_of(statement);
  if (dumped.kind == DumpedStatement::Kind::insert && dumped.table != "sqlite_schema" &&
      dumped.table != "sqlite_master") {
    row_start_ = statement.substr(0, dumped.name_end + 1);
  } else {
    definition_bytes_ += statement.size() + kBytesPerDefinition;
  }
  return definition_bytes_ <= kMostDefinitionBytes && contents_.add(dumped, statement);
}

DumpPlan DumpSurvey::finish(std::string_view last_piece) {
  if (state_ != State::other) {
    const std::string_view text = rest_.empty() ? last_piece : rest_.append(last_piece);
    const std::optional<std::string> mended = with_lines_ended_by_lf(text);
    read(mended ? *mended : text, true);
  }
  DumpPlan plan{.dump_bytes = has_pragma_ && !lacks_pragma_ ? bytes_ : 0,
                .has_tables = contents_.has_tables()};
  const bool has_form = has_pragma_ || contents_.has_tables();
  plan.lacks_commit = has_form && state_ == State::open;
  plan.is_dump = has_form && state_ == State::committed && contents_.replaces_all_dropped();
  if (!plan.is_dump) return plan;
  plan.dump_bytes = std::numeric_limits<std::uint64_t>::max();
  // Rows of other tables may refer to a dropped one.
  if (!contents_.drops_tables())
    (lacks_pragma_ ? plan.may_keep_orphans : plan.keeps_orphans) = true;
  contents_.complete(plan);
  return plan;
}

}  // namespace quorate
