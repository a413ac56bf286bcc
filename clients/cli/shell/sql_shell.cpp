#include "clients/cli/shell/sql_shell.hpp"

#include <iostream>
#include <utility>

#include "base/text/utf8.hpp"
#include "clients/cli/shell/shell_commands.hpp"

namespace quorate {
namespace {

std::string_view trimmed(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(" \t\r\n");
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find_last_not_of(" \t\r\n;") + 1 - begin);
}

}  // namespace

std::string SqlShell::prompt() const {
  if (is_in_statement()) return "     ...> ";
  const std::string& database = session_.server.options.database;
  return (database.empty() ? "quorate" : database) + (is_in_transaction() ? "*> " : "> ");
}

bool SqlShell::take_line(std::string_view line, std::string_view end) {
  ++line_;
  if (!has_cr_lf_) has_cr_lf_ = end == "\r\n";
  // A command may follow comments, but not stand in one or in a statement.
  if (line.starts_with('.') && scan_sql(text_ + "x", session_.dialect).begin == text_.size())
    return run_shell_command(*this, line);
  // Only an argument of the program can get here without having been decoded.
  if (!is_utf8(line)) {
    return report(fail(ErrorCode::malformed_request,
                       "The SQL is not UTF-8. Pipe it to quorate sql and name its encoding, as in "
                       "--encoding windows-1252."));
  }
  text_ += line;
  // Only a semicolon ends a statement, so long ones are not read again with each line.
  const bool may_end = line.contains(';') && has_new_semicolon();
  if (end == "\r")
    append_carriage_return();
  else
    text_ += end.empty() || *has_cr_lf_ ? "\n" : end;
  while (may_end && !text_.empty()) {
    const SqlScan scan = scan_sql(text_, session_.dialect);
    if (!scan.is_ended) break;
    const std::string text = text_.substr(0, scan.end);
    text_.erase(0, scan.end);
    token_begin_ = 0;
    if (report(runner_.run(text, scan, line_))) continue;
    cancel();
    return false;
  }
  // A script counts its lines.
  const bool is_in_script = is_in_transaction() && !is_interactive_;
  if (trimmed(text_).empty() && !is_in_script) cancel();
  return true;
}

// One INSERT may have many lines with semicolons in their texts.
bool SqlShell::has_new_semicolon() {
  // The lexer knows PostgreSQL's quotes only once they have ended.
  if (session_.dialect != SqlDialect::sqlite) return true;
  SqlLexer lexer(std::string_view(text_).substr(token_begin_));
  bool has_one = false;
  SqlToken last;
  while (const SqlToken token = lexer.next_or_gap()) {
    has_one |= token.is(";");
    last = token;
  }
  token_begin_ = text_.size() - last.text.size();
  return has_one;
}

// In quotes it is data. Elsewhere it becomes a line feed, because only that ends a comment.
void SqlShell::append_carriage_return() {
  text_ += '\r';
  SqlLexer lexer(std::string_view(text_).substr(token_begin_), session_.dialect);
  SqlToken last;
  while (const SqlToken token = lexer.next_or_gap()) last = token;
  token_begin_ = text_.size() - last.text.size();
  if (last.is_gap()) text_.back() = '\n';
}

bool SqlShell::finish() {
  const std::string text = std::exchange(text_, "");
  const SqlScan scan = scan_sql(text, session_.dialect);
  if (scan.has_statement && !report(runner_.run(text, scan, line_))) return false;
  return report(runner_.finish());
}

void SqlShell::cancel() {
  text_.clear();
  token_begin_ = 0;
}

bool SqlShell::report(const Result<void>& result) const {
  if (result) return true;
  if (!is_interactive_) {
    std::cerr << "quorate: " << (file_.empty() ? "" : on_one_line(file_) + ": ") << "line " << line_
              << ": ";
  }
  std::cerr << on_one_line(result.error().message) << "\n";
  return false;
}

bool report_in_file(const std::string& file, const Result<void>& result) {
  if (result) return true;
  const std::string& message = result.error().message;
  // These name the file themselves, or are not about its contents.
  const bool is_whole =
      result.error().code == ErrorCode::not_found || result.error().code == ErrorCode::io_error;
  std::cerr << "quorate: " << on_one_line(is_whole ? message : file + ": " + message) << "\n";
  return false;
}

}  // namespace quorate
