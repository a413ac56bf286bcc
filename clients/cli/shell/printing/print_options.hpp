// How the shell prints results, and the dot commands that change it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

enum class PrintFormat : std::uint8_t {
  table,
  csv,
  json,
  line,
  box,
  column,
  markdown,
  list,
  tabs,
  quote,
};

// In the order of PrintFormat.
const std::vector<std::string>& print_format_names();
std::optional<PrintFormat> parse_print_format(std::string_view name);

// Whether the format has lines around its cells.
inline bool is_boxed(PrintFormat format) {
  return format == PrintFormat::table || format == PrintFormat::box;
}
// Whether the widths of its columns depend on all rows.
inline bool is_aligned(PrintFormat format) {
  return is_boxed(format) || format == PrintFormat::column || format == PrintFormat::markdown;
}

// For each optional member, nullopt stands for the default of the format.
struct PrintOptions {
  PrintFormat format = PrintFormat::table;
  // Whether CSV that goes to a file or a pipe gets an apostrophe before formulas.
  bool escapes_formulas = false;
  std::optional<bool> has_headers = {};
  std::optional<std::string> null_text = {};
  // One character, if the format is CSV.
  std::optional<std::string> column_separator = {};
  std::string row_separator = "\n";
  // The minimum widths of the first columns. A negative one aligns its column to the right.
  std::vector<int> widths = {};
};

// Each of these takes the arguments of its dot command. Error: malformed_request; the options are
// then unchanged.

// Accepts an unambiguous abbreviation, and resets the separators, as the sqlite3 shell does.
Result<void> set_mode(PrintOptions& options, std::string_view name);
// Takes one or two.
Result<void> set_separators(PrintOptions& options, const std::vector<std::string>& separators);
Result<void> set_widths(PrintOptions& options, const std::vector<std::string>& widths);

}  // namespace quorate
