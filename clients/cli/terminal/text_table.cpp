#include "clients/cli/terminal/text_table.hpp"

#include <wchar.h>

#include <algorithm>
#include <numeric>

#include "base/process/escaped_output.hpp"

namespace quorate {
namespace {

constexpr std::size_t kLeastWidth = 8;
constexpr std::string_view kCut = "…";

// A character and its width. What is no UTF-8 counts as one character for each byte.
struct Character {
  std::size_t bytes = 1;
  std::size_t width = 1;
  char32_t code = 0;
};

Character first_character(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text.front());
  const std::size_t bytes = lead < 0x80 ? 1 : lead >= 0xF0 ? 4 : lead >= 0xE0 ? 3 : 2;
  if (lead < 0x80) return {.code = lead};
  if (lead < 0xC2 || text.size() < bytes) return {.code = 0xFFFD};
  char32_t code = lead & (0xFFU >> (bytes + 1));
  for (std::size_t i = 1; i < bytes; ++i) {
    const auto next = static_cast<unsigned char>(text[i]);
    if ((next & 0xC0U) != 0x80U) return {.code = 0xFFFD};
    code = code << 6U | (next & 0x3FU);
  }
  const int width = ::wcwidth(static_cast<wchar_t>(code));
  return {.bytes = bytes, .width = static_cast<std::size_t>(std::max(width, 0)), .code = code};
}

std::string cut(std::string_view text, std::size_t width) {
  if (width_of(text) <= width) return std::string(text);
  std::string kept;
  std::size_t used = 1;
  while (!text.empty()) {
    const Character next = first_character(text);
    if (used + next.width > width) break;
    used += next.width;
    kept += text.substr(0, next.bytes);
    text.remove_prefix(next.bytes);
  }
  return kept.append(kCut);
}

std::string repeated(std::string_view text, std::size_t times) {
  std::string line;
  for (; times != 0; --times) line += text;
  return line;
}

void append_cell(std::string& out, const TextCell& cell, std::size_t width) {
  const std::string text = cut(cell.text, width);
  const std::string gap(width - std::min(width, width_of(text)), ' ');
  out += cell.is_number ? " " + gap + text + " " : " " + text + gap + " ";
}

std::string draw_line(std::string_view left, std::string_view middle, std::string_view right,
                      const std::vector<std::size_t>& widths) {
  std::string line(left);
  for (std::size_t i = 0; i < widths.size(); ++i) {
    if (i != 0) line += middle;
    line += repeated("─", widths[i] + 2);
  }
  return line.append(right).append("\n");
}

std::string draw_row(const std::vector<TextCell>& cells, const std::vector<std::size_t>& widths) {
  std::string line = "│";
  for (std::size_t i = 0; i < widths.size(); ++i) {
    append_cell(line, cells[i], widths[i]);
    line += "│";
  }
  return line + "\n";
}

std::string draw_lists(const TextTable& table) {
  std::size_t widest = 0;
  for (const std::string& column : table.columns) widest = std::max(widest, width_of(column));
  std::string out;
  for (std::size_t row = 0; row < table.rows.size(); ++row) {
    out += "── " + std::to_string(row + 1) + " " + repeated("─", widest) + "\n";
    for (std::size_t i = 0; i < table.columns.size(); ++i) {
      append_cell(out, {.text = table.columns[i], .is_number = true}, widest);
      out += " " + table.rows[row][i].text + "\n";
    }
  }
  return out;
}

}  // namespace

std::size_t width_of(std::string_view text) {
  std::size_t width = 0;
  while (!text.empty()) {
    const Character next = first_character(text);
    width += next.width;
    text.remove_prefix(next.bytes);
  }
  return width;
}

std::string on_one_line(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const Character next = first_character(text);
    if (next.code == '\n') {
      out += "⏎";
    } else if (next.code == '\t') {
      out += ' ';
    } else if (is_obeyed(next.code)) {
      out += "�";
    } else {
      out += text.substr(0, next.bytes);
    }
    text.remove_prefix(next.bytes);
  }
  return out;
}

std::string draw(const TextTable& table, std::size_t width) {
  std::vector<std::size_t> widths;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    std::size_t widest = width_of(table.columns[i]);
    for (const auto& row : table.rows) widest = std::max(widest, width_of(row[i].text));
    widths.push_back(widest);
  }
  const auto total = [&widths] {
    return std::accumulate(widths.begin(), widths.end(), 3 * widths.size() + 1);
  };
  while (width != 0 && total() > width) {
    std::size_t& widest = *std::ranges::max_element(widths);
    if (widest <= kLeastWidth) return draw_lists(table);
    --widest;
  }
  std::vector<TextCell> head;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const bool is_number =
        !table.rows.empty() &&
        std::ranges::all_of(table.rows, [i](const auto& row) { return row[i].is_number; });
    head.push_back({.text = table.columns[i], .is_number = is_number});
  }
  std::string out =
      draw_line("┌", "┬", "┐", widths) + draw_row(head, widths) + draw_line("├", "┼", "┤", widths);
  for (const auto& row : table.rows) out += draw_row(row, widths);
  return out + draw_line("└", "┴", "┘", widths);
}

std::string on_lines(std::string_view text) {
  std::string lines;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    lines += (begin == 0 ? "" : "\n") + on_one_line(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return lines;
}

}  // namespace quorate
