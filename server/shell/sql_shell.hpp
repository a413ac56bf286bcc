// Runs SQL and commands that begin with a dot, as they are typed or read from a file.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

#include "core/sql/sql_words.hpp"
#include "server/client/api_client.hpp"
#include "server/shell/result_printer.hpp"

namespace quorate {

class SqlShell {
 public:
  // With `is_interactive`, somebody reads each result before going on.
  SqlShell(ApiClient& server, SqlDialect dialect, std::ostream& out, std::ostream& errors,
           bool is_interactive);

  // Takes the next line and runs what it completes. Returns false if something has failed; what
  // follows it on the line is dropped.
  bool take_line(std::string_view line);
  // Runs what is left without a semicolon.
  bool finish();
  // Forgets a statement that is not complete.
  void cancel() { text_.clear(); }

  std::string prompt() const;
  // Returns what the word that ends at the end of the line may become.
  std::vector<std::string> completions(std::string_view line);
  bool has_ended() const { return has_ended_; }

  ResultPrinter printer;

 private:
  struct Command {
    std::string name;
    std::string arguments;
    std::string help;
    std::function<bool(SqlShell& shell, const std::vector<std::string>& arguments)> run;
  };
  static const std::vector<Command>& commands();

  bool run_command(const std::string& line);
  // `text`: the statement, with the comments before it.
  bool run_statement(const std::string& text, const SqlScan& scan);
  bool read(const std::string& sql, const SqlScan& scan);
  bool write(const std::string& sql, const SqlScan& scan);
  bool run_in_transaction(const std::string& sql, const SqlScan& scan);
  bool add_to_script(const std::string& text, const SqlScan& scan);
  // `changes_rows` if it tells the number of rows even if there are none.
  bool show(const Result<JsonTree>& answer, bool changes_rows = false);
  void show_result(const JsonTree& result);
  void show_time();
  bool fail_with(const std::string& message);

  void warn_of_transaction();
  bool show_tables();
  bool show_schema(const std::string& table);
  bool import_file(std::vector<std::string> arguments);
  bool read_file(const std::string& path);
  void learn_names();

  ApiClient& server_;
  const SqlDialect dialect_;
  std::ostream& out_;
  std::ostream& errors_;
  const bool is_interactive_;
  // Lines that do not form a whole statement yet.
  std::string text_;
  // How many .read commands this shell runs inside.
  static constexpr int kMaxDepth = 20;
  int depth_ = 0;
  // Number of the last line that was taken.
  std::size_t line_ = 0;

  // Between BEGIN and COMMIT. `state` is what the server has returned; without a reader, the
  // statements are collected in `script` and sent together.
  struct Transaction {
    JsonTree state = {};
    std::string script = {};
    std::size_t first_line = 0;
  };
  std::optional<Transaction> transaction_;

  bool has_timer_ = false;
  std::chrono::steady_clock::time_point began_;
  // Tables and columns, for completions.
  std::vector<std::string> names_;
  bool has_ended_ = false;
};

}  // namespace quorate
