// Takes lines as they are typed or read from a file, and runs the SQL and the commands in them.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "clients/cli/shell/session/shell_session.hpp"
#include "clients/cli/shell/statement_runner.hpp"

namespace quorate {

class SqlShell {
 public:
  // With `is_interactive`, somebody reads each result before going on. `depth` is the number of
  // .read commands that it runs inside, and `file` the path that the last of them has named. The
  // session must outlive it.
  SqlShell(ShellSession& session, bool is_interactive, int depth = 0, std::string file = {})
      : session_(session),
        runner_(session, is_interactive),
        is_interactive_(is_interactive),
        depth_(depth),
        file_(std::move(file)) {}

  // Takes the next line and runs what it completes. Returns false if something has failed, which it
  // has then reported; what follows it on the line is dropped.
  bool take_line(std::string_view line, std::string_view end = "\n");
  // Runs what is left without a semicolon.
  bool finish();
  // Forgets a statement that is not complete.
  void cancel();
  // Prints an error, in a script with the number of the last line. Returns true if there is none.
  bool report(const Result<void>& result) const;

  std::string prompt() const;
  bool is_interactive() const { return is_interactive_; }
  bool is_in_statement() const { return !text_.empty(); }
  bool is_in_transaction() const { return runner_.is_in_transaction(); }
  ShellSession& session() const { return session_; }
  int depth() const { return depth_; }

  void end() { has_ended_ = true; }
  bool has_ended() const { return has_ended_ || session_.exit_status.has_value(); }

 private:
  bool has_new_semicolon();
  void append_carriage_return();

  ShellSession& session_;
  StatementRunner runner_;
  const bool is_interactive_;
  const int depth_;
  const std::string file_;
  // Lines that do not form a whole statement yet, and the start of a token in them.
  std::string text_;
  std::size_t token_begin_ = 0;
  // Whether the first line has ended so. Then CR LF is no data, not even in quotes.
  std::optional<bool> has_cr_lf_;
  // Number of the last line that was taken.
  std::size_t line_ = 0;
  bool has_ended_ = false;
};

// Prints an error about the contents of a file, with the file's name. Any line number in it is that
// file's. Returns true if there is no error.
bool report_in_file(const std::string& file, const Result<void>& result);

}  // namespace quorate
