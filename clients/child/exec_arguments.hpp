// The arguments and the environment of a program. They are prepared before fork(), because the
// child of a process with threads must not allocate.
#pragma once

#include <unistd.h>

#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "base/process/service_manager.hpp"

namespace quorate::child {

// Set by a process that executes itself again, for itself alone.
inline constexpr const char* kRestartVariable = "_QUORATE_RESTART";

// Reads a file such as /proc/self/cmdline.
inline std::vector<std::string> read_terminated_texts(const char* path) {
  std::ifstream file(path);
  std::vector<std::string> texts;
  for (std::string text; std::getline(file, text, '\0');) texts.push_back(text);
  return texts;
}

// Libraries change `environ`: SQLite's set-up, for one, sets the time zone.
inline std::vector<std::string> first_environment() {
  std::vector<std::string> variables = read_terminated_texts("/proc/self/environ");
  std::erase_if(variables,
                [](const std::string& each) { return each.starts_with(kRestartVariable); });
  return variables;
}

class ExecArguments {
 public:
  explicit ExecArguments(std::vector<std::string> words,
                         std::vector<std::string> variables = command_environment())
      : words_(std::move(words)), variables_(std::move(variables)) {}
  ExecArguments(const ExecArguments&) = delete;
  ExecArguments& operator=(const ExecArguments&) = delete;

  // Searches PATH. Returns only if it fails, with errno.
  void execute(const char* program) const {
    ::execvpe(program, arguments_.data(), environment_.data());
  }

 private:
  // The command has no use for our login, and must not report to systemd in our name.
  static std::vector<std::string> command_environment() {
    std::vector<std::string> variables = first_environment();
    std::erase_if(variables, [](const std::string& variable) {
      return variable.starts_with("QUORATE_TOKEN=") || ServiceManager::is_own_variable(variable);
    });
    return variables;
  }

  static std::vector<char*> pointers_to(std::vector<std::string>& texts) {
    std::vector<char*> pointers;
    pointers.reserve(texts.size() + 1);
    for (std::string& text : texts) pointers.push_back(text.data());
    pointers.push_back(nullptr);
    return pointers;
  }

  std::vector<std::string> words_;
  std::vector<std::string> variables_;
  const std::vector<char*> arguments_ = pointers_to(words_);
  const std::vector<char*> environment_ = pointers_to(variables_);
};

}  // namespace quorate::child
