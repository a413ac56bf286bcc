#include "clients/cli/terminal/pager.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <ranges>
#include <utility>

#include "clients/cli/terminal/text_table.hpp"

namespace quorate {
namespace {

// The exit status with which sh reports an unknown command.
constexpr int kCommandNotFound = 127;
// For the count of rows, and the prompt.
constexpr std::size_t kLinesBelowResult = 2;

}  // namespace

std::string pager_command() {
  for (const char* name : {"QUORATE_PAGER", "PAGER"}) {
    if (const char* const command = std::getenv(name)) return command;
  }
  return ::access("/usr/bin/less", X_OK) == 0 ? "/usr/bin/less -FX" : "";
}

Pager::Pager(std::string command, std::size_t screen_lines, std::size_t screen_columns)
    : command_(std::move(command)),
      screen_lines_(screen_lines),
      screen_columns_(std::max<std::size_t>(screen_columns, 1)) {}

Pager::~Pager() {
  if (pipe_ != nullptr) {
    const int status = ::pclose(pipe_);
    std::signal(SIGPIPE, former_handler_);
    if (!WIFEXITED(status) || WEXITSTATUS(status) != kCommandNotFound) return;
    std::cout << start_ << std::flush;
    std::cerr << "The pager cannot be run, so this may not be all. Use .pager off.\n";
    return;
  }
  std::cout << start_ << std::flush;
}

bool Pager::write(std::string_view text) {
  if (pipe_ == nullptr) {
    start_ += text;
    for (const auto line : std::views::split(text, '\n')) {
      if (lines_ > screen_lines_) break;
      lines_ += (width_of(std::string_view(line)) + screen_columns_ - 1) / screen_columns_;
    }
    if (lines_ + kLinesBelowResult <= screen_lines_) return true;
    std::cout.flush();
    pipe_ = ::popen(command_.c_str(), "we");
    if (pipe_ == nullptr) return static_cast<bool>(std::cout << std::exchange(start_, {}));
    former_handler_ = std::signal(SIGPIPE, SIG_IGN);
    text = start_;
  }
  return std::fwrite(text.data(), 1, text.size(), pipe_) == text.size() && std::fflush(pipe_) == 0;
}

}  // namespace quorate
