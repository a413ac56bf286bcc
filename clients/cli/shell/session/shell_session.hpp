// What the parts of a shell share, also with the shells that read its files.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "base/sql/session_counters.hpp"
#include "base/sql/sql_lexer.hpp"
#include "clients/cli/shell/printing/result_printer.hpp"
#include "clients/cli/shell/printing/shell_output.hpp"
#include "clients/cpp/api_client.hpp"

namespace quorate {

struct ShellSession {
  ApiClient& server;
  SqlDialect dialect = SqlDialect::sqlite;
  // With ApiClient::choice_in_url(), tells this database from others, also of other clusters,
  // whichever node answers.
  std::string identity = {};
  // Of files and standard input, as the user has named it. Empty: it is detected.
  std::string encoding = {};
  ShellOutput output = {};
  PrintOptions print = {};
  bool has_timer = false;
  SessionCounters counters = {};
  // Set by .exit, which ends all shells.
  std::optional<int> exit_status = {};
  // Asks the user at a terminal, and returns true for yes.
  std::function<bool(const std::string& question)> confirm = {};
};

}  // namespace quorate
