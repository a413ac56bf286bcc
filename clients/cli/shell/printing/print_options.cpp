#include "clients/cli/shell/printing/print_options.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/util/whole_number.hpp"

namespace quorate {

const std::vector<std::string>& print_format_names() {
  static const std::vector<std::string> names{"table",  "csv",      "json", "line", "box",
                                              "column", "markdown", "list", "tabs", "quote"};
  return names;
}

std::optional<PrintFormat> parse_print_format(std::string_view name) {
  const std::vector<std::string>& names = print_format_names();
  const auto found = std::ranges::find(names, name);
  if (found == names.end()) return std::nullopt;
  return static_cast<PrintFormat>(found - names.begin());
}

Result<void> set_mode(PrintOptions& options, std::string_view name) {
  if (name == "columns" || name == "lines") name.remove_suffix(1);
  const std::vector<std::string>& names = print_format_names();
  const auto is_meant = [name](const std::string& each) { return each.starts_with(name); };
  if (std::ranges::count_if(names, is_meant) != 1) {
    return fail(ErrorCode::malformed_request,
                fmt::format("There is no mode {}. Use one of: {}.", name, fmt::join(names, ", ")));
  }
  options.format = static_cast<PrintFormat>(std::ranges::find_if(names, is_meant) - names.begin());
  options.column_separator.reset();
  options.row_separator = "\n";
  return {};
}

Result<void> set_separators(PrintOptions& options, const std::vector<std::string>& separators) {
  const std::string& between = separators.front();
  const bool suits_csv = between.size() == 1 && !std::string_view("\"\r\n").contains(between[0]);
  if (options.format == PrintFormat::csv && !suits_csv) {
    return fail(ErrorCode::malformed_request,
                "The separator of CSV must be one character, and no quote or line break.");
  }
  options.column_separator = between;
  if (separators.size() > 1) options.row_separator = separators[1];
  return {};
}

Result<void> set_widths(PrintOptions& options, const std::vector<std::string>& widths) {
  constexpr int kMaxColumnWidth = 1'000;
  std::vector<int> parsed;
  for (const std::string& text : widths) {
    const std::optional<int> width = whole_number<int>(text);
    if (!width || *width < -kMaxColumnWidth || *width > kMaxColumnWidth) {
      return fail(ErrorCode::malformed_request,
                  fmt::format("A width must be a whole number from -{0} to {0}, not {1}.",
                              kMaxColumnWidth, text));
    }
    parsed.push_back(*width);
  }
  options.widths = std::move(parsed);
  return {};
}

}  // namespace quorate
