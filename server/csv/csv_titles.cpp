#include "server/csv/csv_titles.hpp"

#include <algorithm>

#include "core/util/ascii.hpp"
#include "server/csv/csv_number.hpp"

namespace quorate {
namespace {

bool looks_like_value(std::string_view cell) {
  cell = trim_blanks(cell);
  if (cell.empty()) return false;
  return is_digit(cell.front()) || is_csv_number(cell) || cell.substr(1).contains('@') ||
         cell.contains("://") || (is_digit(cell.back()) && std::ranges::none_of(cell, is_letter));
}

}  // namespace

bool has_value(const SampleRecord& record) {
  return std::ranges::any_of(record.cells, looks_like_value);
}

CsvTitles::CsvTitles(std::span<const SampleRecord> records, std::size_t header)
    : header_(records[header]) {
  for (const SampleRecord& title : records.first(header)) {
    are_narrower_ = are_narrower_ && title.used < header_.used;
    if (title.filled == 0 || title.cells.front().starts_with('#')) continue;
    ++lines_;
    wide_lines_ += title.filled > 1 ? 1 : 0;
    most_used_ = std::max(most_used_, title.used);
  }
  const auto rows = records.subspan(header + 1);
  // Some programs write a blank line after every row.
  const bool is_double_spaced = !rows.empty() && rows.front().follows_blank_row;
  is_set_apart_ = lines_ == 0 || (header_.follows_blank_row && !is_double_spaced);
  const auto is_data = [](const SampleRecord& row) { return row.is_empty() || has_value(row); };
  is_above_values_ = !has_value(header_) && std::ranges::all_of(rows, is_data);
}

bool CsvTitles::are_certain(char separator) const {
  if (!is_header_marked() || has_value(header_)) return false;
  // A single column may have a comma in each value, as `address` above `Main St, Ely` has.
  const bool may_be_one_column = separator == ',' && header_.filled == 2 && !is_set_apart_;
  if (lines_ <= 1 && wide_lines_ == 0) return !may_be_one_column;
  return is_set_apart_ && is_above_values_ && wide_lines_ <= 1;
}

bool CsvTitles::are_plausible() const {
  if (!are_narrower_ || looks_like_value(header_.cells.front())) return false;
  if (is_set_apart_) return wide_lines_ <= 1 || most_used_ * 2 <= header_.used;
  return wide_lines_ == 0 && (lines_ == 1 || (is_above_values_ && header_.filled > 2));
}

}  // namespace quorate
