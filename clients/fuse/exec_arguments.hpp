// The arguments and the environment of a program. They are prepared before fork(), because the
// child of a process with threads must not allocate.
#pragma once

#include <unistd.h>

#include <fstream>
#include <string>
#include <utility>
#include <vector>

#include "common/process/service_manager.hpp"

namespace quorate::child {

class ExecArguments {
 public:
  explicit ExecArguments(std::vector<std::string> words) : words_(std::move(words)) {}
  ExecArguments(const ExecArguments&) = delete;
  ExecArguments& operator=(const ExecArguments&) = delete;

  // Searches PATH. Returns only if it fails, with errno.
  void execute(const char* program) const {
    ::execvpe(program, arguments_.data(), environment_.data());
  }

 private:
  // Libraries change `environ`: SQLite's set-up, for one, sets the time zone.
  static std::vector<std::string> first_environment() {
    std::ifstream file("/proc/self/environ");
    std::vector<std::string> variables;
    for (std::string variable; std::getline(file, variable, '\0');) {
      // The command has no use for our login, and must not report to systemd in our name.
      if (!variable.starts_with("QUORATE_TOKEN=") && !ServiceManager::is_own_variable(variable))
        variables.push_back(variable);
    }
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
  std::vector<std::string> variables_ = first_environment();
  const std::vector<char*> arguments_ = pointers_to(words_);
  const std::vector<char*> environment_ = pointers_to(variables_);
};

}  // namespace quorate::child
