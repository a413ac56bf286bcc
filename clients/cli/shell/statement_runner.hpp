// Runs the shell's statements, alone or between BEGIN and COMMIT, and prints their results.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>

#include "base/sql/sql_words.hpp"
#include "clients/cli/shell/session/shell_session.hpp"

namespace quorate {

class StatementRunner {
 public:
  // With `is_interactive`, somebody reads each result before going on.
  StatementRunner(ShellSession& session, bool is_interactive)
      : session_(session), is_interactive_(is_interactive) {}

  // `typed` is the statement, with the comments before it. `line` is the one on which it ends; an
  // error may change it to an earlier line of the transaction.
  Result<void> run(const std::string& typed, const SqlScan& scan, std::size_t& line);

  bool is_in_transaction() const { return transaction_.has_value(); }
  // Error: a transaction is open. It is dropped.
  Result<void> finish();

 private:
  Result<void> read(const std::string& sql, const SqlScan& scan);
  Result<void> write(const std::string& sql, const SqlScan& scan);
  Result<void> run_in_transaction(const std::string& sql, const SqlScan& scan);
  Result<void> add_to_script(const std::string& text, const SqlScan& scan, std::size_t& line);
  std::string with_counters(const std::string& text, const SqlScan& scan);
  // `verb` is that of the only statement, or empty.
  Result<void> show(const Result<JsonTree>& answer, const std::string& verb = {});
  void show_time() const;

  ShellSession& session_;
  const bool is_interactive_;

  // Between BEGIN and COMMIT. `state` is what the server has returned; without a reader, the
  // statements are collected in `script` and sent together.
  struct Transaction {
    JsonTree state = {};
    std::string script = {};
    std::size_t first_line = 0;
    // Those of the session, until a statement of the transaction sets them.
    SessionCounters counters = {};
  };
  std::optional<Transaction> transaction_;
  std::chrono::steady_clock::time_point began_;
};

}  // namespace quorate
