// Writes one result to the terminal, through a pager if it is longer than the screen. Blocks.
#pragma once

#include <csignal>
#include <cstddef>
#include <cstdio>
#include <string>
#include <string_view>

namespace quorate {

// Returns the command of QUORATE_PAGER or PAGER, or else less; empty if there is none.
std::string pager_command();

class Pager {
 public:
  Pager(std::string command, std::size_t screen_lines, std::size_t screen_columns);
  // Writes what is held back, or waits until the user has left the pager.
  ~Pager();
  Pager(const Pager&) = delete;
  Pager& operator=(const Pager&) = delete;

  // Returns false once the user has left the pager.
  bool write(std::string_view text);

 private:
  const std::string command_;
  const std::size_t screen_lines_;
  const std::size_t screen_columns_;
  // The text before the pager was started, and how many lines of the screen it takes.
  std::string start_;
  std::size_t lines_ = 0;
  std::FILE* pipe_ = nullptr;
  sighandler_t former_handler_ = SIG_DFL;
};

}  // namespace quorate
