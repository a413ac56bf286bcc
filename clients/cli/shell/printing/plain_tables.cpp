#include "clients/cli/shell/printing/plain_tables.hpp"

#include <algorithm>
#include <cstdlib>
#include <vector>

namespace quorate {
namespace {

struct PlainColumn {
  std::size_t width = 0;
  bool is_right_aligned = false;
};

std::vector<PlainColumn> measure_columns(const TextTable& table, std::span<const int> least) {
  std::vector<PlainColumn> columns;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const int given = i < least.size() ? least[i] : 0;
    auto width = std::max(static_cast<std::size_t>(std::abs(given)), width_of(table.columns[i]));
    for (const auto& row : table.rows) width = std::max(width, width_of(row[i].text));
    columns.push_back({.width = width, .is_right_aligned = given < 0});
  }
  return columns;
}

std::string aligned_in(const PlainColumn& column, const std::string& text) {
  const std::string gap(column.width - width_of(text), ' ');
  return column.is_right_aligned ? gap + text : text + gap;
}

// `cell` returns the text of a column, by its number.
template <typename Cell>
std::string joined_cells(std::size_t count, std::string_view between, Cell cell) {
  std::string line;
  for (std::size_t i = 0; i < count; ++i) line.append(i == 0 ? "" : between).append(cell(i));
  return line;
}

// A backslash before a bar would undo the bar's escape.
void escape_bars(std::string& text) {
  if (!text.contains('|')) return;
  std::string escaped;
  for (const char c : text) {
    if (c == '|' || c == '\\') escaped += '\\';
    escaped += c;
  }
  text = std::move(escaped);
}

}  // namespace

std::string draw_columns(const TextTable& table, std::span<const int> least_widths,
                         bool has_headers) {
  if (table.rows.empty()) return {};
  const std::vector<PlainColumn> columns = measure_columns(table, least_widths);
  std::string out;
  const auto add_line = [&](auto cell) { out += joined_cells(columns.size(), "  ", cell) + "\n"; };
  if (has_headers) {
    add_line([&](std::size_t i) { return aligned_in(columns[i], table.columns[i]); });
    add_line([&](std::size_t i) { return std::string(columns[i].width, '-'); });
  }
  for (const auto& row : table.rows)
    add_line([&](std::size_t i) { return aligned_in(columns[i], row[i].text); });
  return out;
}

std::string draw_markdown(TextTable table, std::span<const int> least_widths) {
  if (table.rows.empty()) return {};
  for (std::string& name : table.columns) escape_bars(name);
  for (auto& row : table.rows) {
    for (TextCell& cell : row) escape_bars(cell.text);
  }
  const std::vector<PlainColumn> columns = measure_columns(table, least_widths);
  std::string out;
  const auto add_line = [&](auto cell) {
    out += "|" + joined_cells(columns.size(), "|", cell) + "|\n";
  };
  add_line([&](std::size_t i) {
    const std::size_t gap = columns[i].width - width_of(table.columns[i]);
    return std::string(1 + gap / 2, ' ') + table.columns[i] + std::string(1 + gap - gap / 2, ' ');
  });
  add_line([&](std::size_t i) { return std::string(columns[i].width + 2, '-'); });
  for (const auto& row : table.rows)
    add_line([&](std::size_t i) { return " " + aligned_in(columns[i], row[i].text) + " "; });
  return out;
}

void widen(TextTable& table, std::span<const int> least_widths) {
  for (std::size_t i = 0; i < std::min(table.columns.size(), least_widths.size()); ++i) {
    const auto least = static_cast<std::size_t>(std::abs(least_widths[i]));
    const PlainColumn column{.width = std::max(least, width_of(table.columns[i])),
                             .is_right_aligned = least_widths[i] < 0};
    table.columns[i] = aligned_in(column, table.columns[i]);
    for (auto& row : table.rows) row[i].is_number |= column.is_right_aligned;
  }
}

}  // namespace quorate
