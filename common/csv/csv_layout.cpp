#include "common/csv/csv_layout.hpp"

#include <algorithm>
#include <boost/algorithm/string/join.hpp>
#include <ranges>
#include <set>

#include "base/text/line_ends.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "common/csv/column_names.hpp"
#include "common/csv/csv_formulas.hpp"
#include "common/csv/csv_header.hpp"
#include "common/values/primary_key.hpp"

namespace quorate {
namespace {

constexpr std::string_view kSeparators = ",;\t|";

// Excel takes a first line such as sep=; for the separator. Returns that, or nothing.
std::string_view announced_separator(std::string_view text) {
  std::string_view line = take_line(text).text;
  if (line.starts_with('"') && line.ends_with('"')) line = line.substr(1, line.size() - 2);
  const bool is_one = line.size() == 5 && equal_ignoring_case(line.substr(0, 4), "sep=");
  return is_one && kSeparators.contains(line.back()) ? line.substr(4) : "";
}

std::string numbered_name(std::size_t field) {
  return "column_" + std::to_string(field + 1);
}

std::string_view unescaped_name(std::string_view name) {
  return is_escaped_formula(name) ? name.substr(1) : name;
}

// Returns the name that each field has in a new table.
std::vector<std::string> new_names(const CsvLayout& layout, const CsvOptions& options) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < layout.header.size(); ++i) {
    std::string_view name = layout.header[i];
    if (!layout.is_name_quoted[i] && !options.keeps_text) name = trim_blanks(name);
    if (options.unescapes_formulas.value_or(true)) name = unescaped_name(name);
    names.push_back(is_blank_cell(name) ? numbered_name(i) : std::string(name));
  }
  return number_repeated_names(names);
}

std::optional<std::size_t> find_column(const ColumnNames& names, std::string_view header) {
  const std::optional<std::size_t> found = names.find(header);
  return found ? found : names.find(unescaped_name(header));
}

Result<void> match_columns(CsvLayout& layout, const CsvOptions& options, const CsvTarget& target) {
  const ColumnNames names(target.names);
  const ColumnNames generated(target.generated);
  const std::vector<std::string> as_new = new_names(layout, options);
  std::set<std::size_t> taken;
  for (std::size_t i = 0; i < layout.header.size(); ++i) {
    const std::string& header = layout.header[i];
    const bool is_blank = is_blank_cell(header);
    std::optional<std::size_t> found = is_blank ? std::nullopt : find_column(names, header);
    // An earlier import of such a file has numbered this column.
    if (!found) found = names.find(as_new[i]);
    if (!found && is_blank) continue;
    if (std::ranges::count(target.generated, header) != 0 ||
        (!found && find_column(generated, header))) {
      layout.generated_fields.push_back(i);
      continue;
    }
    if (!found) {
      return fail(ErrorCode::malformed_request,
                  "The table has no column " + shown_cell(header) + ", but " +
                      boost::join(target.names, ", ") + ". If line " +
                      std::to_string(layout.header_line) + " is a row and not a header, use " +
                      (options.is_for_shell ? ".import --no-header." : "header_line=0."));
    }
    if (!taken.insert(*found).second) {
      return csv_line_error(layout.header_line,
                            " names " + quoted_name(target.names[*found]) + " twice.");
    }
    layout.columns.push_back({.field = i,
                              .name = target.names[*found],
                              .header = header,
                              .type = target.types[*found],
                              .is_key = target.is_key(target.names[*found])});
  }
  if (layout.columns.empty())
    return csv_line_error(layout.header_line, " names no column that can be written.");
  for (const std::string& key : target.required_keys) {
    if (!options.accepts_conversions &&
        std::ranges::count(layout.columns, key, &CsvColumn::name) == 0)
      return fail(missing_key(key));
  }
  return {};
}

// Returns true if the spaces after separators are no part of the values.
bool are_spaces_padding(HeaderPlace place, const CsvOptions& options, const CsvTarget& target) {
  if (options.skips_spaces || place.sample->syntax.skips_spaces) return false;
  const SampleRecord& first = place.record();
  const auto records = place.sample->records | std::views::drop(place.index);
  if (first.used < 2 || std::ranges::count(first.is_quoted, true) != 0 || !first.is_spaced())
    return false;
  if (options.header_line == 0) return std::ranges::all_of(records, &SampleRecord::is_spaced);
  // Names do not begin with spaces, unless the table shows that they do.
  return std::ranges::count(target.names, first.cells[first.used - 1]) == 0;
}

Result<HeaderPlace> find_start(const std::vector<CsvSample>& samples, const CsvOptions& options,
                               const CsvTarget& target) {
  if (options.header_line == 0) return find_first_row(samples, options, target.names.size());
  if (target.names.empty()) return find_header(samples, options, {});
  const ColumnNames names(target.names);
  const ColumnNames generated(target.generated);
  return find_header(samples, options, [&](std::string_view name) {
    return find_column(names, name) || find_column(generated, name);
  });
}

Result<CsvLayout> with_columns(CsvLayout layout, HeaderPlace place, const CsvOptions& options,
                               const CsvTarget& target) {
  const SampleRecord& first = place.record();
  layout.syntax = place.sample->syntax;
  if (options.header_line == 0) {
    for (std::size_t i = 0; i < target.names.size(); ++i)
      layout.columns.push_back({.field = i,
                                .name = target.names[i],
                                .type = target.types[i],
                                .is_key = target.is_key(target.names[i])});
    for (std::size_t i = 0; layout.is_new_table && i < first.cells.size(); ++i)
      layout.columns.push_back({.field = i, .name = numbered_name(i)});
    return layout;
  }
  layout.header_line = layout.last_head_line = first.line;
  layout.header = first.cells;
  layout.is_name_quoted = first.is_quoted;
  if (!layout.is_new_table) {
    if (auto matched = match_columns(layout, options, target); !matched) return fail(matched);
    return layout;
  }
  const std::vector<std::string> names = new_names(layout, options);
  for (std::size_t i = 0; i < names.size(); ++i)
    layout.columns.push_back({.field = i, .name = names[i], .header = layout.header[i]});
  return layout;
}

}  // namespace

CsvTarget CsvTarget::of(std::span<const ColumnDescription> columns, SqlDialect dialect) {
  CsvTarget target{.dialect = dialect};
  for (const ColumnDescription& column : columns) {
    (column.generated ? target.generated : target.names).push_back(column.name);
    if (!column.generated) target.types.push_back(column.type);
    if (is_nullable_key(column, columns)) target.nullable_keys.push_back(column.name);
    if (is_required_key(column, columns)) target.required_keys.push_back(column.name);
  }
  return target;
}

Result<CsvLayout> find_csv_layout(std::string_view text, bool is_whole, const CsvOptions& options,
                                  const CsvTarget& target) {
  const std::uint64_t given = options.header_line.value_or(0);
  std::string_view separators = given == 1 ? "" : announced_separator(text);
  CsvLayout layout{.syntax = {},
                   .is_new_table = target.names.empty(),
                   .last_head_line = separators.empty() ? 0U : 1U};
  if (options.separator) separators = {&*options.separator, 1};
  const std::vector<CsvSample> samples =
      sample_csv(text, is_whole, separators.empty() ? kSeparators : separators,
                 options.skips_spaces, std::max(given, layout.last_head_line + 1));
  const auto no_header = [given] {
    return csv_line_error(given, " is empty, or no row begins there, so it cannot be the header.");
  };
  if (std::ranges::all_of(samples, [](const CsvSample& each) { return each.records.empty(); })) {
    if (samples.front().error) return fail(*samples.front().error);
    if (given > 1) return no_header();
    if (is_whole) return layout;
    return fail(ErrorCode::limit_exceeded,
                "No row ends in the first 4 MiB. Is a quote not closed?");
  }
  const Result<HeaderPlace> place = find_start(samples, options, target);
  if (!place) return fail(place);
  if (given != 0 && place->record().line != given) return no_header();
  if (!are_spaces_padding(*place, options, target))
    return with_columns(std::move(layout), *place, options, target);
  CsvOptions skipping = options;
  skipping.skips_spaces = true;
  return find_csv_layout(text, is_whole, skipping, target);
}

}  // namespace quorate
