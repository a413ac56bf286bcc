// Prints the lines of a log or a diff as they arrive. Results go to the standard output, and
// progress and notes to the standard error.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/json/json_tree.hpp"
#include "clients/cli/terminal/progress.hpp"

namespace quorate {

class DiffPrinter {
 public:
  // With `sql`, the standard output gets nothing else.
  enum class Format : std::uint8_t { text, json, sql };

  explicit DiffPrinter(Format format) : format_(format) {}

  // Throws JsonTree::exception if the line lacks a field.
  void print(const JsonTree& line);
  // After the last line, says what was left out or what to do next.
  void conclude_log(const std::string& database);
  void conclude_diff();

 private:
  void show_progress(const JsonTree& line);
  std::string text_of(const JsonTree& line);
  std::string row_text(const JsonTree& line);

  const Format format_;
  std::optional<Progress> progress_;
  std::string range_;
  bool has_results_ = false;
  // The lines of the tables, by their names.
  std::map<std::string, JsonTree> tables_;
  std::string current_table_;
  std::uint64_t hidden_rows_ = 0;
  JsonTree last_commit_;
  bool has_sqlite_file_ = false;
};

}  // namespace quorate
