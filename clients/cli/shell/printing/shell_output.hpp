// Where the shell's results go: standard output, a pager or a file. Blocks.
#pragma once

#include <cstddef>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/error.hpp"
#include "clients/cli/terminal/pager.hpp"

namespace quorate {

class ShellOutput {
 public:
  // Whether long results on a terminal go through a pager.
  bool uses_pager = false;

  // Replaces the file, and sends results to it. Empty: to standard output. With `is_once`, only the
  // next result goes there. Error: io_error.
  Result<void> redirect(const std::string& path, bool is_once = false);

  // Writes a part of a result. Returns false if the rest is not needed,
  // because the user has left the pager or because end_result() has an error.
  bool write(std::string_view text);
  // Error: io_error, if the result was not written completely.
  Result<void> end_result();

  // Whether a terminal would obey control characters in results.
  bool is_terminal() const { return path_.empty() && is_stdout_terminal_; }
  // How wide results may be; 0 for any width.
  std::size_t width() const;

 private:
  static bool writes_to_terminal();

  const bool is_stdout_terminal_ = writes_to_terminal();
  std::string path_;
  std::ofstream file_;
  std::optional<Pager> pager_;
  bool is_in_result_ = false;
  bool is_once_ = false;
};

}  // namespace quorate
