#include "clients/cli/terminal/terminal.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

namespace quorate {

std::size_t terminal_width() {
  winsize size{};
  const bool is_terminal = ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0;
  return is_terminal ? size.ws_col : 0;
}

std::size_t terminal_height() {
  winsize size{};
  const bool is_terminal = ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0;
  return is_terminal ? size.ws_row : 0;
}

}  // namespace quorate
