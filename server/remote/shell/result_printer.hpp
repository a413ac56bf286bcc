// Prints one result of SQL, row by row.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "server/csv/csv_writer.hpp"
#include "server/json/json_tree.hpp"
#include "server/remote/shell/shell_output.hpp"
#include "server/remote/shell/text_table.hpp"

namespace quorate {

enum class PrintFormat : std::uint8_t { table, csv, json, line };

std::optional<PrintFormat> parse_print_format(std::string_view name);

struct PrintOptions {
  PrintFormat format = PrintFormat::table;
  // Whether CSV that goes to a file or a pipe gets an apostrophe before formulas.
  bool escapes_formulas = true;
  // Whether CSV has only the quotes that RFC 4180 demands.
  bool quotes_least = false;
};

// Only a table is held in memory, because its widths depend on all rows.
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
  void append_csv_line(const JsonTree& values);
  void append_object(const JsonTree& row);
  void append_lines(const JsonTree& row);

  ShellOutput& output_;
  const PrintOptions options_;
  TextTable table_;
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
