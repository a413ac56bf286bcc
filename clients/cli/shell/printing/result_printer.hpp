// Prints one result of SQL, row by row.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/json/json_tree.hpp"
#include "clients/cli/shell/printing/print_options.hpp"
#include "clients/cli/shell/printing/shell_output.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "common/csv/csv_writer.hpp"

namespace quorate {

// Only aligned formats are held in memory, because their widths depend on all rows.
class ResultPrinter {
 public:
  // The output must outlive this object.
  ResultPrinter(ShellOutput& output, const PrintOptions& options, const JsonTree& columns);

  // Returns false if no more rows are needed.
  bool add(const JsonTree& row);
  // Errors: those of ShellOutput::end_result().
  Result<void> finish();

  std::size_t rows() const { return rows_; }

 private:
  // Returns the text of a value, of which a BLOB is cut after `most_bytes`.
  std::string shown(const JsonTree& value, std::size_t most_bytes = std::string::npos) const;
  std::string draw_aligned();
  void append_separated(const JsonTree& values);
  void append_csv_line(const JsonTree& values);
  void append_object(const JsonTree& row);
  void append_lines(const JsonTree& row);

  ShellOutput& output_;
  const PrintOptions options_;
  TextTable table_;
  // The names of the columns, if they are still to be printed before the first row.
  JsonTree header_;
  // The names of the columns, as the format prints them with each row.
  std::vector<std::string> labels_;
  // Not written yet.
  std::string text_;
  std::size_t rows_ = 0;
  CsvWriter csv_;
  std::vector<CsvCell> cells_;
};

// Returns the rows of EXPLAIN QUERY PLAN as a tree.
std::string draw_plan(const JsonTree& rows);

// Returns "1 row" or "2 rows".
std::string rows_text(std::uint64_t rows);

}  // namespace quorate
