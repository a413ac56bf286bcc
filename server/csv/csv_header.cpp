#include "server/csv/csv_header.hpp"

#include <algorithm>
#include <optional>
#include <ranges>
#include <vector>

#include "core/util/ascii.hpp"
#include "server/csv/csv_number.hpp"

namespace quorate {
namespace {

// The header is looked for among so many records.
constexpr std::size_t kMaxTitleRows = 20;

using Readings = std::vector<const CsvSample*>;

template <typename Test>
Readings readings_that(std::span<const CsvSample> samples, Test test) {
  Readings found;
  for (const CsvSample& sample : samples) {
    if (test(sample)) found.push_back(&sample);
  }
  // A reading that breaks RFC 4180 does not compete with one that keeps to it.
  if (!std::ranges::all_of(found, &CsvSample::has_bare_quotes))
    std::erase_if(found, [](const CsvSample* sample) { return sample->has_bare_quotes; });
  return found;
}

std::string separator_option(const CsvOptions& options, const CsvSample& sample) {
  return options.spelled("separator", separator_name(sample.syntax.separator));
}

std::string header_option(const CsvOptions& options, const SampleRecord& record) {
  return options.spelled("header_line", std::to_string(record.line));
}

std::unexpected<Error> ambiguous_separator(const CsvOptions& options, const CsvSample& one,
                                           const CsvSample& other) {
  return fail(ErrorCode::malformed_request,
              "The file can be read with two separators. Choose one with " +
                  separator_option(options, one) + " or " + separator_option(options, other) + ".");
}

bool is_one_column(const CsvSample& sample) {
  return sample.width() == 1 && sample.is_regular_from(0);
}

bool is_table(const CsvSample& sample) {
  return sample.width() > 1 && sample.is_regular_from(0);
}

bool is_table_with_ragged_ends(const CsvSample& sample) {
  return sample.width() > 1 && !sample.error &&
         std::ranges::all_of(sample.records, [&](const SampleRecord& record) {
           return record.is_empty() || record.fits(sample.records.front());
         });
}

std::size_t count_full_rows(const CsvSample* sample) {
  return static_cast<std::size_t>(
      std::ranges::count(sample->records, sample->width(),
                         [](const SampleRecord& each) { return each.cells.size(); }));
}

// For a table that begins with the first record. If no reading is sound, returns the one whose
// error will say the most.
Result<HeaderPlace> choose_separator(std::span<const CsvSample> samples,
                                     const CsvOptions& options) {
  const CsvSample& usual = samples.front();
  Readings found = readings_that(samples, is_table);
  const bool is_exact = !found.empty();
  if (!is_exact) found = readings_that(samples, is_table_with_ragged_ends);
  if (found.size() > 1) return ambiguous_separator(options, *found[0], *found[1]);
  if (!found.empty()) {
    if (!is_exact && is_one_column(usual)) return ambiguous_separator(options, usual, *found[0]);
    return HeaderPlace{.sample = found.front()};
  }
  found = readings_that(samples, [&](const CsvSample& sample) {
    const auto is_split = [](const SampleRecord& record) { return record.cells.size() > 1; };
    return sample.width() > 1 &&
           (!is_one_column(usual) || std::ranges::count_if(sample.records, is_split) > 1);
  });
  if (!found.empty()) return HeaderPlace{.sample = std::ranges::max(found, {}, count_full_rows)};
  if (!usual.records.empty()) return HeaderPlace{.sample = &usual};
  if (usual.error) return fail(*usual.error);
  return fail(ErrorCode::malformed_request, "The file has no row with values.");
}

// Returns the first record that names columns and nothing else.
std::optional<HeaderPlace> find_known_header(std::span<const CsvSample> samples,
                                             const IsColumnName& is_column, std::size_t records) {
  const auto is_known = [&](const std::string& cell) {
    return is_blank_cell(cell) || is_column(cell);
  };
  std::optional<HeaderPlace> best;
  for (const CsvSample& sample : samples) {
    for (std::size_t i = 0; i < std::min(records, sample.records.size()); ++i) {
      const SampleRecord& record = sample.records[i];
      if (record.filled == 0 || !std::ranges::all_of(record.cells, is_known)) continue;
      if (!best || record.line < best->record().line ||
          (record.line == best->record().line && record.filled > best->record().filled))
        best = {.sample = &sample, .index = i};
      break;
    }
  }
  return best;
}

Result<HeaderPlace> check_rows_above(HeaderPlace place, const CsvOptions& options) {
  const SampleRecord& header = place.record();
  for (const SampleRecord& record : place.sample->records | std::views::take(place.index)) {
    if (record.filled == 0 || !record.fits(header)) continue;
    return csv_line_error(record.line, " has the fields of a row, but the header is on line " +
                                           std::to_string(header.line) +
                                           ". To skip what is above the header, use " +
                                           header_option(options, header) + ".");
  }
  return place;
}

bool has_number(const SampleRecord& record) {
  return std::ranges::any_of(record.cells, is_csv_number);
}

// A spreadsheet pads a title with separators, which makes it a header with unnamed columns.
Result<HeaderPlace> check_padded_title(HeaderPlace place, const CsvOptions& options) {
  const std::vector<SampleRecord>& records = place.sample->records;
  const SampleRecord& first = records.front();
  for (std::size_t i = 1; i < std::min(records.size(), kMaxTitleRows); ++i) {
    const SampleRecord& other = records[i];
    // Data frames leave their first column without a name.
    std::size_t unnamed = first.filled == 0 ? other.filled : 0;
    for (std::size_t field = 1; field < std::min(other.used, first.cells.size()); ++field)
      unnamed += is_blank_cell(first.cells[field]) && !is_blank_cell(other.cells[field]) ? 1 : 0;
    if (unnamed == 0 || is_csv_number(other.cells.front())) continue;
    const bool is_above_numbers =
        i == 1 && records.size() > 2 && !has_number(other) && has_number(records[2]);
    if (unnamed * 2 < other.used && !other.follows_blank_row && !is_above_numbers) continue;
    return csv_line_error(first.line,
                          " leaves columns without a name, so it may be a title. Name "
                          "the header with " +
                              header_option(options, first) + " or " +
                              header_option(options, other) + ".");
  }
  return place;
}

// Returns the earliest table that begins below records of other widths.
std::optional<HeaderPlace> find_table_below_titles(std::span<const CsvSample> samples) {
  std::optional<HeaderPlace> best;
  for (const CsvSample& sample : samples) {
    for (std::size_t i = 1; i < kMaxTitleRows && i + 1 < sample.records.size(); ++i) {
      const SampleRecord& header = sample.records[i];
      if (header.used < 2 || !sample.is_regular_from(i)) continue;
      const auto is_row = [&](const SampleRecord& each) {
        return each.filled != 0 && each.fits(header);
      };
      if (std::ranges::none_of(sample.records | std::views::take(i), is_row) &&
          (!best || header.line < best->record().line))
        best = {.sample = &sample, .index = i};
      break;
    }
  }
  return best;
}

// Whether the records above cannot be a header that lacks fields, or that of a single column.
bool are_titles_evident(HeaderPlace place) {
  const std::span records(place.sample->records);
  const auto titles = records.first(place.index);
  const auto rows = records.subspan(place.index + 1);
  const SampleRecord& header = place.record();
  const auto is_narrower = [&](const SampleRecord& each) { return each.used < header.used; };
  if (!std::ranges::all_of(titles, is_narrower) || is_csv_number(header.cells.front()))
    return false;
  const auto is_comment = [](const SampleRecord& each) { return each.cells[0].starts_with('#'); };
  if (std::ranges::all_of(titles, is_comment)) return true;
  if (header.follows_blank_row && !rows.front().follows_blank_row) return true;
  const auto is_single = [](const SampleRecord& each) { return each.cells.size() == 1; };
  return header.used > 2 && std::ranges::all_of(titles, is_single) && !has_number(header) &&
         std::ranges::all_of(rows, has_number);
}

// Whether it is a number, a date, an amount or an address, and so hardly a name.
bool looks_like_value(std::string_view cell) {
  cell = trim_blanks(cell);
  if (cell.empty()) return false;
  return is_digit(cell.front()) || is_csv_number(cell) || cell.substr(1).contains('@') ||
         cell.contains("://") || (is_digit(cell.back()) && std::ranges::none_of(cell, is_letter));
}

bool is_title_text(const SampleRecord& title) {
  return title.filled != 0 && !title.cells.front().starts_with('#');
}

// Whether the titles may be data: a table of their own, or the first lines of one whose first row
// is taken for the header.
bool may_titles_be_data(HeaderPlace place) {
  const std::span records(place.sample->records);
  const auto titles = records.first(place.index);
  const auto are_rows = [](const SampleRecord& one, const SampleRecord& next) {
    return is_title_text(one) && is_title_text(next) && one.filled > 1 && next.fits(one);
  };
  if (std::ranges::adjacent_find(titles, are_rows) != titles.end()) return true;
  const SampleRecord& header = place.record();
  bool has_name_above_values = false;
  for (const SampleRecord& row : records.subspan(place.index + 1)) {
    for (std::size_t i = 0; i < std::min(header.used, row.used); ++i) {
      if (is_blank_cell(header.cells[i]) || !looks_like_value(row.cells[i])) continue;
      if (looks_like_value(header.cells[i])) return true;
      has_name_above_values = true;
    }
  }
  const auto may_be_header = [](const SampleRecord& title) {
    return title.filled > 1 && is_title_text(title);
  };
  return !has_name_above_values && (std::ranges::any_of(titles, may_be_header) ||
                                    std::ranges::count_if(titles, is_title_text) > 1);
}

Result<HeaderPlace> check_titles(std::span<const CsvSample> samples, HeaderPlace place,
                                 const CsvOptions& options) {
  const CsvSample& usual = samples.front();
  const bool is_evident = are_titles_evident(place);
  if (is_one_column(usual) && !is_evident) return HeaderPlace{.sample = &usual};
  const SampleRecord& first = place.sample->records.front();
  const SampleRecord& header = place.record();
  if (is_evident && !is_one_column(usual) && !may_titles_be_data(place)) {
    for (const CsvSample& sample : samples) {
      const std::optional<HeaderPlace> other = find_table_below_titles({&sample, 1});
      if (&sample != place.sample && other && other->record().line == header.line)
        return ambiguous_separator(options, *place.sample, sample);
    }
    return place;
  }
  const auto single = std::ranges::find_if(samples, is_one_column);
  return csv_line_error(
      header.line,
      " has " + std::to_string(header.cells.size()) + " fields, not " +
          std::to_string(first.cells.size()) + " as line " + std::to_string(first.line) +
          " has. If it is the header, use " + header_option(options, header) + "." +
          (single == samples.end()
               ? ""
               : " If the file has one column, use " + separator_option(options, *single) + "."));
}

}  // namespace

Result<HeaderPlace> find_header(std::span<const CsvSample> samples, const CsvOptions& options,
                                const IsColumnName& is_column) {
  if (is_column) {
    const auto known =
        find_known_header(samples, is_column, options.header_line ? 1 : kMaxTitleRows);
    if (known) return check_rows_above(*known, options);
  }
  if (options.header_line) return choose_separator(samples, options);
  if (std::ranges::none_of(samples, is_table_with_ragged_ends)) {
    if (const auto below = find_table_below_titles(samples))
      return check_titles(samples, *below, options);
  }
  const Result<HeaderPlace> place = choose_separator(samples, options);
  return place ? check_padded_title(*place, options) : place;
}

Result<HeaderPlace> find_first_row(std::span<const CsvSample> samples, const CsvOptions& options,
                                   std::size_t columns) {
  const Readings found = readings_that(samples, [columns](const CsvSample& sample) {
    return sample.width() == columns && sample.is_regular_from(0);
  });
  if (found.empty()) return choose_separator(samples, options);
  if (found.size() > 1 && columns > 1) return ambiguous_separator(options, *found[0], *found[1]);
  return HeaderPlace{.sample = found.front()};
}

}  // namespace quorate
