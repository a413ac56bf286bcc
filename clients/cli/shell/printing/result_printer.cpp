#include "clients/cli/shell/printing/result_printer.hpp"

#include <algorithm>
#include <iostream>
#include <set>
#include <utility>

#include "base/json/base64.hpp"
#include "base/process/escaped_output.hpp"
#include "base/util/hex.hpp"
#include "clients/cli/shell/printing/plain_tables.hpp"
#include "clients/cli/shell/printing/sql_literal.hpp"

namespace quorate {
namespace {

// How much of a BLOB is shown in a table.
constexpr std::size_t kShownBytes = 32;

std::string text_of(const JsonTree& value, std::size_t most_bytes) {
  if (value.is_string()) return value.get<std::string>();
  if (value.contains("real")) return text_of(value["real"], most_bytes);
  if (!value.is_object() || !value.contains("base64")) return to_text(value);
  const auto bytes = decode_base64(value["base64"].get<std::string>());
  if (!bytes) return to_text(value);
  const bool is_cut = bytes->size() > most_bytes;
  return "x'" + to_hex(std::string_view(*bytes).substr(0, most_bytes)) + (is_cut ? "…'" : "'");
}

void append_plan(std::string& out, const JsonTree& rows, const JsonTree& parent,
                 const std::string& indent) {
  const auto is_child = [&parent](const JsonTree& row) { return row[1] == parent; };
  auto row = std::ranges::find_if(rows, is_child);
  while (row != rows.end()) {
    const auto next = std::find_if(row + 1, rows.end(), is_child);
    const bool is_last = next == rows.end();
    out += indent + (is_last ? "└─ " : "├─ ") + on_one_line((*row)[3].get<std::string>()) + "\n";
    append_plan(out, rows, (*row)[0], indent + (is_last ? "   " : "│  "));
    row = next;
  }
}

// JSON escapes only some of the characters that a terminal obeys.
std::string escaped_json(const JsonTree& value) {
  return with_controls_escaped(to_text(value));
}

bool is_separated(PrintFormat format) {
  return format == PrintFormat::list || format == PrintFormat::tabs || format == PrintFormat::quote;
}

std::string separator_of(const PrintOptions& options) {
  if (options.column_separator) return *options.column_separator;
  if (options.format == PrintFormat::list) return "|";
  return options.format == PrintFormat::tabs ? "\t" : ",";
}

}  // namespace

ResultPrinter::ResultPrinter(ShellOutput& output, const PrintOptions& options,
                             const JsonTree& columns)
    : output_(output),
      options_(options),
      csv_({.line_end = options_.row_separator,
            .escapes_formulas = options.escapes_formulas && !output.is_terminal(),
            .separator = options.format == PrintFormat::csv ? separator_of(options).front() : ',',
            .has_header = options.has_headers.value_or(true)}) {
  std::size_t widest = 0;
  for (const JsonTree& column : columns) {
    table_.columns.push_back(on_one_line(column.get<std::string>()));
    widest = std::max(widest, width_of(table_.columns.back()));
  }
  if (options_.format == PrintFormat::csv && options_.has_headers.value_or(true))
    append_csv_line(columns);
  if (is_separated(options_.format) && options_.has_headers.value_or(false)) header_ = columns;
  if (options_.format == PrintFormat::line) {
    for (const std::string& name : table_.columns)
      labels_.push_back(std::string(widest - width_of(name), ' ') + name + " = ");
  }
  if (options_.format != PrintFormat::json) return;
  text_ = "[";
  std::set<std::string> names;
  for (const JsonTree& column : columns) {
    std::string name = column.get<std::string>();
    // Columns may have the same name.
    while (!names.insert(name).second) name += ":" + std::to_string(labels_.size() + 1);
    labels_.push_back(escaped_json(name) + ":");
  }
}

bool ResultPrinter::add(const JsonTree& row) {
  ++rows_;
  if (is_aligned(options_.format)) {
    std::vector<TextCell>& cells = table_.rows.emplace_back();
    for (const JsonTree& value : row) {
      cells.push_back({.text = on_one_line(shown(
                           value, is_boxed(options_.format) ? kShownBytes : std::string::npos)),
                       .is_number = value.is_number()});
    }
    return true;
  }
  if (options_.format == PrintFormat::csv) append_csv_line(row);
  if (options_.format == PrintFormat::json) append_object(row);
  if (options_.format == PrintFormat::line) append_lines(row);
  if (!header_.is_null()) append_separated(std::exchange(header_, nullptr));
  if (is_separated(options_.format)) append_separated(row);
  // The comma of JSON comes with the next row.
  const std::size_t whole =
      options_.format == PrintFormat::json ? text_.rfind('\n') + 1 : text_.size();
  const bool is_needed = output_.write(std::string_view(text_).substr(0, whole));
  text_.erase(0, whole);
  return is_needed;
}

Result<void> ResultPrinter::finish() {
  if (is_aligned(options_.format)) text_ = draw_aligned();
  if (options_.format == PrintFormat::json) text_ += rows_ == 0 ? "]\n" : "\n]\n";
  csv_.finish(text_);
  output_.write(text_);
  Result<void> ended = output_.end_result();
  if (const std::size_t formulas = csv_.escaped(); ended && formulas != 0) {
    std::cerr << "quorate: " << formulas << (formulas == 1 ? " text" : " texts")
              << " that a spreadsheet would run got an apostrophe in front. For exact values, use "
                 "--formulas keep or .formulas keep.\n";
  }
  return ended;
}

std::string ResultPrinter::shown(const JsonTree& value, std::size_t most_bytes) const {
  if (!value.is_null()) return text_of(value, most_bytes);
  const bool names_null = is_boxed(options_.format) || options_.format == PrintFormat::line;
  return options_.null_text.value_or(names_null ? "NULL" : "");
}

std::string ResultPrinter::draw_aligned() {
  if (options_.format == PrintFormat::column)
    return draw_columns(table_, options_.widths, options_.has_headers.value_or(true));
  if (options_.format == PrintFormat::markdown)
    return draw_markdown(std::move(table_), options_.widths);
  widen(table_, options_.widths);
  return draw(table_, output_.width());
}

void ResultPrinter::append_separated(const JsonTree& values) {
  const std::string separator = separator_of(options_);
  bool is_first = true;
  for (const JsonTree& value : values) {
    if (!std::exchange(is_first, false)) text_ += separator;
    if (options_.format == PrintFormat::quote && !value.is_boolean())
      append_sql_literal(text_, value);
    else
      text_ += output_.is_terminal() ? on_lines(shown(value)) : shown(value);
  }
  text_ += options_.row_separator;
}

void ResultPrinter::append_csv_line(const JsonTree& values) {
  cells_.clear();
  for (const JsonTree& value : values) {
    CsvCell& cell = cells_.emplace_back();
    if (value.is_null() && options_.null_text.value_or("").empty()) continue;
    cell.kind = value.is_string() ? CsvCell::Kind::text : CsvCell::Kind::other;
    cell.text = shown(value);
    if (output_.is_terminal()) cell.text = on_lines(cell.text);
  }
  csv_.append_line(text_, cells_);
}

void ResultPrinter::append_object(const JsonTree& row) {
  text_ += rows_ == 1 ? "\n  {" : ",\n  {";
  for (std::size_t i = 0; i < labels_.size(); ++i)
    text_.append(i == 0 ? "" : ",").append(labels_[i]).append(escaped_json(row[i]));
  text_ += '}';
}

void ResultPrinter::append_lines(const JsonTree& row) {
  if (rows_ != 1) text_ += '\n';
  for (std::size_t i = 0; i < labels_.size(); ++i) {
    text_ += labels_[i];
    for (const char c : on_lines(shown(row[i]))) {
      text_ += c;
      if (c == '\n') text_.append(width_of(labels_[i]), ' ');
    }
    text_ += '\n';
  }
}

std::string draw_plan(const JsonTree& rows) {
  std::string plan;
  append_plan(plan, rows, 0, "");
  return plan;
}

std::string rows_text(std::uint64_t rows) {
  return std::to_string(rows) + (rows == 1 ? " row" : " rows");
}

}  // namespace quorate
