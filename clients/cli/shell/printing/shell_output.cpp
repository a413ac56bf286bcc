#include "clients/cli/shell/printing/shell_output.hpp"

#include <unistd.h>

#include <cerrno>
#include <iostream>
#include <system_error>
#include <utility>

#include "base/process/escaped_output.hpp"
#include "clients/cli/terminal/terminal.hpp"

namespace quorate {
namespace {

std::unexpected<Error> cannot_write(const std::string& path) {
  return fail(ErrorCode::io_error, "Cannot write the file " + path + ": " +
                                       std::generic_category().message(errno) + ".");
}

}  // namespace

bool ShellOutput::writes_to_terminal() {
  return ::isatty(STDOUT_FILENO) != 0;
}

Result<void> ShellOutput::redirect(const std::string& path, bool is_once) {
  std::ofstream file;
  if (!path.empty()) file.open(path, std::ios::binary);
  if (!file) return cannot_write(path);
  file_ = std::move(file);
  path_ = path;
  is_once_ = is_once;
  return {};
}

bool ShellOutput::write(std::string_view text) {
  if (!path_.empty()) return static_cast<bool>(file_ << text);
  if (!is_terminal()) return write_unescaped(std::cout, text);
  if (!std::exchange(is_in_result_, true) && uses_pager && terminal_height() != 0) {
    if (std::string command = pager_command(); !command.empty())
      pager_.emplace(std::move(command), terminal_height(), terminal_width());
  }
  return pager_ ? pager_->write(with_controls_escaped(text)) : static_cast<bool>(std::cout << text);
}

Result<void> ShellOutput::end_result() {
  pager_.reset();
  is_in_result_ = false;
  if (!path_.empty() && !file_.flush()) return cannot_write(path_);
  if (!std::cout.flush()) return fail(ErrorCode::io_error, "The result cannot be written.");
  return is_once_ ? redirect("") : Result<void>();
}

std::size_t ShellOutput::width() const {
  return is_terminal() ? terminal_width() : 0;
}

}  // namespace quorate
