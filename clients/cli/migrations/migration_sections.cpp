#include "clients/cli/migrations/migration_sections.hpp"

#include <algorithm>
#include <optional>

#include "clients/cli/migrations/migration_markers.hpp"
#include "clients/cli/migrations/migration_reversal.hpp"
#include "clients/cli/migrations/migration_words.hpp"

namespace quorate {
namespace {

using Marker = MigrationMarker;

constexpr std::size_t kNone = std::string_view::npos;

// Reads a file token by token, and copies those that are not part of the way down.
class SectionReader {
 public:
  SectionReader(std::string_view file, SqlDialect dialect, Headings headings)
      : file_(file), dialect_(dialect), headings_(headings) {}

  Result<std::string> read() {
    SqlLexer lexer(file_, dialect_);
    while (const SqlToken next = lexer.next_or_gap()) {
      const std::string_view token = next.text;
      if (auto hidden = refuse_hidden_lines(token); !hidden) return fail(hidden);
      if (auto taken = next.is_gap() ? take_gap(token) : take_sql(token); !taken)
        return fail(taken);
      if (is_down_)
        up_.append(static_cast<std::size_t>(std::ranges::count(token, '\n')), '\n');
      else
        up_ += token;
      at_ += token.size();
    }
    if (block_) return refuse(*block_, "StatementBegin has no StatementEnd. Add it.");
    if (early_down_ && !has_up_marker_)
      return refuse(*early_down_, "The file has a Down marker, but no Up marker. Add one.");
    if (const std::optional<std::size_t> comment = find_reversal(up_, dialect_)) {
      return refuse_in(
          up_, *comment,
          "This comment may begin the way down: the SQL below it reverses the SQL above. "
          "Mark the sections with \"-- migrate:up\" and \"-- migrate:down\", or reword it.");
    }
    return std::move(up_);
  }

 private:
  std::unexpected<Error> refuse(std::size_t place, const std::string& why) const {
    return refuse_in(file_, place, why);
  }

  static std::unexpected<Error> refuse_in(std::string_view text, std::size_t place,
                                          const std::string& why) {
    const auto line = std::ranges::count(text.substr(0, place), '\n') + 1;
    return fail(ErrorCode::malformed_request, "Line " + std::to_string(line) + ": " + why);
  }

  // The tools read line by line, so they see markers where SQL sees text or a comment.
  Result<void> refuse_hidden_lines(std::string_view token) const {
    std::size_t end = token.find_first_of("\r\n");
    while (end != kNone) {
      const std::size_t begin = token.find_first_not_of(" \t\r\n", end);
      if (begin == kNone) break;
      if (token.starts_with("--"))
        return refuse(at_, "A line ends with CR alone, which does not end a comment. Use LF.");
      end = token.find_first_of("\r\n", begin);
      const std::string_view line = token.substr(begin, end - begin);
      if (line.starts_with("--") && is_annotation(read_marker(line))) {
        return refuse(at_ + begin,
                      "This marker is inside quotes or a comment. Close them above it, or move it "
                      "away from the start of the line.");
      }
    }
    return {};
  }

  Result<void> take_sql(std::string_view token) {
    if (!is_down_ && doubt_) {
      return refuse(*doubt_,
                    "This comment may begin the way down. Mark the sections with \"-- migrate:up\" "
                    "and \"-- migrate:down\", or reword it.");
    }
    has_sql_ = true;
    has_sql_on_line_ = true;
    is_in_statement_ = token != ";";
    return {};
  }

  Result<void> take_gap(std::string_view token) {
    const bool is_line_comment = token.starts_with("--");
    const bool is_own_line = !has_sql_on_line_;
    if (token.find_first_of("\r\n") != kNone) has_sql_on_line_ = false;
    if (!is_line_comment && !token.starts_with("/*")) return {};
    const Marker marker = read_marker(token);
    if (!is_annotation(marker))
      return is_own_line && !is_in_statement_ ? take_heading(marker) : Result<void>();
    if (!is_own_line || !is_line_comment)
      return refuse(at_, "A marker needs a line of its own that starts with \"--\".");
    return take_annotation(marker);
  }

  Result<void> take_annotation(Marker marker) {
    if (marker == Marker::unsupported) {
      return refuse(at_,
                    "This marker is not supported. Those that are: Up, Down, StatementBegin, "
                    "StatementEnd and NO TRANSACTION.");
    }
    if (marker == Marker::statement_end) {
      // The marker ends a statement that has no semicolon.
      if (block_ && is_in_statement_ && !is_down_) up_ += ';';
      is_in_statement_ = is_in_statement_ && !block_;
      block_.reset();
      return {};
    }
    if (block_) return refuse(*block_, "StatementBegin has no StatementEnd. Add it.");
    if (marker == Marker::statement_begin) {
      block_ = at_;
      return {};
    }
    if (marker == Marker::up) {
      if (has_up_marker_) return refuse(at_, "This is a second Up marker. Split the file.");
      if (has_sql_ && !early_down_)
        return refuse(at_, "There is SQL above the Up marker. Move it into a section.");
      has_up_marker_ = true;
    } else if (marker == Marker::down && !has_up_marker_ && !early_down_) {
      if (has_sql_) return refuse(at_, "The SQL above this Down marker has no Up marker. Add one.");
      early_down_ = at_;
    }
    is_down_ = marker != Marker::up;
    is_in_statement_ = false;
    doubt_.reset();
    return {};
  }

  // A heading may be an ordinary comment, so only "Up" and "Down" together divide a file.
  Result<void> take_heading(Marker marker) {
    if (is_down_) {
      const bool divides = marker == Marker::up_heading || marker == Marker::down_heading;
      if (!divides || !has_up_heading_ || has_up_marker_) return {};
      return refuse(at_, "The way down has begun above this heading. Remove one of the two.");
    }
    if (marker == Marker::up_heading && !has_sql_) has_up_heading_ = true;
    if (marker == Marker::up_heading || marker == Marker::up_remark) mentions_up_ = true;
    if (headings_ == Headings::are_comments) {
      // The tool would run both sections, which their author can hardly have meant.
      if (!doubt_ && marker == Marker::down_heading && (has_up_heading_ || has_up_marker_))
        doubt_ = at_;
      return {};
    }
    const bool says_down =
        marker == Marker::down_heading || (marker == Marker::undo_heading && has_sql_);
    if (says_down && has_up_heading_ && !has_up_marker_)
      is_down_ = true;
    else if (!doubt_ && (says_down || (marker == Marker::down_remark && mentions_up_)))
      doubt_ = at_;
    return {};
  }

  std::string_view file_;
  SqlDialect dialect_;
  Headings headings_;
  std::size_t at_ = 0;
  std::string up_;
  bool is_down_ = false;
  bool has_sql_ = false;
  bool has_sql_on_line_ = false;
  bool is_in_statement_ = false;
  bool has_up_marker_ = false;
  bool has_up_heading_ = false;
  bool mentions_up_ = false;
  // Offsets of a Down marker that came before any Up marker, of an open StatementBegin, and of a
  // comment that no SQL may follow.
  std::optional<std::size_t> early_down_;
  std::optional<std::size_t> block_;
  std::optional<std::size_t> doubt_;
};

}  // namespace

Result<std::string> up_section(std::string_view file, SqlDialect dialect, Headings headings) {
  return SectionReader(file, dialect, headings).read();
}

}  // namespace quorate
