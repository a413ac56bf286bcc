#include "clients/cli/shell/shell_input.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include "base/text/text_file.hpp"
#include "clients/cli/shell/files/dump_input.hpp"
#include "clients/cpp/client_command.hpp"

namespace quorate {
namespace {

constexpr int kMaxReadDepth = 20;
constexpr std::size_t kMaxScriptLineBytes = 256UL * 1024 * 1024;

// Reads a file to its end. If its encoding is wrong, nothing of it should have run.
Result<void> check_encoding(Result<TextFile> file) {
  if (!file) return fail(file);
  while (true) {
    const Result<std::string_view> text = file->read();
    if (!text) return fail(text);
    if (text->empty()) return {};
  }
}

bool report_input(const Error& error) {
  report_failure(on_one_line(error.message));
  return false;
}

bool take_lines(SqlShell& shell, std::string_view text) {
  while (!text.empty() && !shell.has_ended()) {
    const TextLine line = take_line(text);
    if (shell.session().server.is_cancelled || !shell.take_line(line.text, line.end)) return false;
  }
  return !shell.session().server.is_cancelled;
}

bool run_lines(SqlShell& shell, Result<TextFile> file) {
  if (!file) return report_input(file.error());
  const std::atomic<bool>& is_cancelled = shell.session().server.is_cancelled;
  file->give_up_when(is_cancelled);
  // The first lines, as long as they may be those of a dump.
  std::string start;
  bool is_at_start = shell.session().dialect == SqlDialect::sqlite;
  while (!shell.has_ended()) {
    const Result<std::optional<TextLine>> line = file->read_line(kMaxScriptLineBytes);
    if (is_cancelled) return false;
    if (!line) return report_input(line.error());
    if (!*line) break;
    if (!is_at_start) {
      if (!shell.take_line((*line)->text, (*line)->end)) return false;
      continue;
    }
    const DumpStart dump = dump_start_of(start.append((*line)->text).append((*line)->end));
    if (dump == DumpStart::yes) {
      const Result<void> loaded = load_dump(shell.session().server, start, *file);
      return loaded || report_input(loaded.error());
    }
    is_at_start = dump == DumpStart::maybe;
    if (!is_at_start && !take_lines(shell, std::exchange(start, {}))) return false;
  }
  return take_lines(shell, start) && shell.finish();
}

}  // namespace

bool run_file(SqlShell& parent, const std::string& path, const std::string& encoding) {
  if (parent.is_in_transaction())
    return parent.report(fail(ErrorCode::sql_error, "End the transaction first."));
  if (parent.depth() == kMaxReadDepth)
    return parent.report(fail(ErrorCode::limit_exceeded, "Too many files read one another."));
  const TextOptions options{.encoding = encoding, .option = EncodingOption::flag};
  std::error_code unknown;
  const bool is_pipe = std::filesystem::is_other(path, unknown);
  if (!is_pipe) {
    Result<TextFile> file = TextFile::open(path, options);
    if (!file) return parent.report(fail(file));
    if (!report_in_file(path, check_encoding(std::move(file)))) return false;
  }
  SqlShell shell(parent.session(), false, parent.depth() + 1, path);
  // As in a pipe, nobody is there to turn pages, and what the file chooses ends with it.
  ShellSession& session = parent.session();
  const PrintOptions print = session.print;
  const bool uses_pager = std::exchange(session.output.uses_pager, false);
  const bool has_timer = std::exchange(session.has_timer, false);
  const bool has_run = run_lines(shell, TextFile::open(path, options));
  session.print = print;
  session.output.uses_pager = uses_pager;
  session.has_timer = has_timer;
  return has_run;
}

bool run_standard_input(SqlShell& shell) {
  const TextOptions options{.encoding = shell.session().encoding, .option = EncodingOption::flag};
  struct stat status{};
  if (::fstat(STDIN_FILENO, &status) == 0 && S_ISREG(status.st_mode)) {
    const off_t start = ::lseek(STDIN_FILENO, 0, SEEK_CUR);
    if (auto valid = check_encoding(TextFile::standard_input(options)); !valid)
      return report_input(valid.error());
    ::lseek(STDIN_FILENO, start, SEEK_SET);
  }
  return run_lines(shell, TextFile::standard_input(options));
}

bool run_text(SqlShell& shell, std::string_view text) {
  return take_lines(shell, text) && shell.finish();
}

}  // namespace quorate
