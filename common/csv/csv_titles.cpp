#include "common/csv/csv_titles.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include "base/util/ascii.hpp"
#include "common/values/spelled_number.hpp"

namespace quorate {
namespace {

bool looks_like_value(std::string_view cell) {
  cell = trim_blanks(cell);
  if (cell.empty()) return false;
  return is_digit(cell.front()) || is_spelled_number(cell) || cell.substr(1).contains('@') ||
         cell.contains("://") || (is_digit(cell.back()) && std::ranges::none_of(cell, is_letter));
}

bool is_year(std::string_view cell) {
  cell = trim_blanks(cell);
  return cell.size() == 4 && is_short_integer(cell) && cell >= "1800" && cell < "2200";
}

// A year, a month or "2nd" is a name if the cells below it are of another kind.
bool is_name(const SampleRecord& header, std::size_t field, std::span<const SampleRecord> rows) {
  const std::string& cell = header.cells[field];
  if (!looks_like_value(cell)) return true;
  if (field == 0 || (is_spelled_number(cell) && !is_year(cell))) return false;
  std::size_t alike = 0;
  std::size_t others = 0;
  for (const SampleRecord& row : rows) {
    if (field >= row.used || is_blank_cell(row.cells[field])) continue;
    const std::string& below = row.cells[field];
    const bool is_alike =
        is_year(cell) ? is_year(below) : looks_like_value(below) && !is_spelled_number(below);
    ++(is_alike ? alike : others);
  }
  return alike <= others;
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
    const std::string_view first =
        trim_blanks(*std::ranges::find_if_not(title.cells, is_blank_cell));
    const bool is_prose =
        title.filled > 1 && title.cells[1].starts_with(' ') && !header_.is_spaced();
    has_phrase_ = has_phrase_ || first.contains(' ');
    has_number_ = has_number_ || (is_spelled_number(first) && !is_year(first));
    wide_lines_ += title.filled > 1 && !is_prose && !first.ends_with(':') ? 1 : 0;
    most_used_ = std::max(most_used_, title.used);
  }
  const auto rows = records.subspan(header + 1);
  // Some programs write a blank line after every row.
  const bool is_double_spaced = !rows.empty() && rows.front().follows_blank_row;
  is_set_apart_ = lines_ == 0 || (header_.follows_blank_row && !is_double_spaced);
  const auto is_data = [](const SampleRecord& row) { return row.is_empty() || has_value(row); };
  has_only_names_ =
      std::ranges::all_of(std::views::iota(std::size_t{0}, header_.used),
                          [&](std::size_t field) { return is_name(header_, field, rows); });
  is_above_values_ = has_only_names_ && std::ranges::all_of(rows, is_data);
  const std::set<std::string_view> names(header_.cells.begin(), header_.cells.end());
  const auto is_in_header = [&](const std::string& cell) {
    return !is_blank_cell(cell) && names.contains(cell);
  };
  for (const SampleRecord& row : rows) {
    rows_ += row.is_empty() ? 0 : 1;
    has_lone_cell_below_ = has_lone_cell_below_ || row.filled == 1;
    is_name_repeated_ = is_name_repeated_ || std::ranges::any_of(row.cells, is_in_header);
  }
}

bool CsvTitles::are_certain(char separator) const {
  if (!are_narrower_ || !has_only_names_) return false;
  if (wide_lines_ <= 1 && is_set_apart_ && is_above_values_) return true;
  if (wide_lines_ != 0)
    return is_set_apart_ && is_above_values_ && !has_number_ && most_used_ * 2 <= header_.used;
  if (lines_ <= 1 && is_set_apart_) return true;
  if (lines_ > 1 && has_number_) return false;
  if (header_.filled > 2) return is_header_marked() || !has_lone_cell_below_;
  // A single column may have a comma in each value, as `address` above `Main St, Ely` has.
  if (lines_ > 1) return is_above_values_ && has_phrase_;
  return is_above_values_ ? has_phrase_ || rows_ > 1 || separator != ','
                          : has_phrase_ && !header_.is_spaced();
}

bool CsvTitles::are_certain_above_names() const {
  if (has_number_) return false;
  if (wide_lines_ == 0)
    return are_narrower_ || (is_set_apart_ && (lines_ <= 1 || header_.used > 1));
  return are_narrower_ && is_set_apart_;
}

bool CsvTitles::speak_against_one_column() const {
  if (is_header_marked()) return true;
  return has_phrase_ && !is_name_repeated_ && !looks_like_value(header_.cells.front());
}

bool CsvTitles::are_plausible() const {
  if (!are_narrower_ || looks_like_value(header_.cells.front())) return false;
  if (is_set_apart_) return wide_lines_ <= 1 || most_used_ * 2 <= header_.used;
  return wide_lines_ == 0 && (lines_ == 1 || (is_above_values_ && header_.filled > 2));
}

}  // namespace quorate
