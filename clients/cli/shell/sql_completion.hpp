// Completes the shell's commands, the names of tables and columns, and keywords.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "clients/cli/shell/sql_shell.hpp"

namespace quorate {

class SqlCompletion {
 public:
  // The shell must outlive this object.
  explicit SqlCompletion(const SqlShell& shell) : shell_(shell) {}

  // Returns what the word at the end of the line may become. May ask the server for names.
  std::vector<std::string> complete(std::string_view line);
  // For when the schema may have changed.
  void forget_names() { names_.clear(); }

 private:
  void learn_names();

  const SqlShell& shell_;
  std::vector<std::string> names_;
};

}  // namespace quorate
