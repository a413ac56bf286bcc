#include "common/csv/csv_header.hpp"

#include <algorithm>
#include <optional>
#include <ranges>
#include <tuple>
#include <vector>

#include "common/csv/csv_titles.hpp"
#include "common/values/spelled_number.hpp"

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

std::ptrdiff_t count_numbers(const CsvSample& sample) {
  std::ptrdiff_t numbers = 0;
  for (const SampleRecord& record : sample.records)
    numbers += std::ranges::count_if(record.cells, is_spelled_number);
  return numbers;
}

// Commas in numbers and in prose can be as regular as separators, but they give no more columns,
// and leave numbers joined to their neighbours.
bool is_better_reading(const HeaderPlace& one, const HeaderPlace& other) {
  if (other.sample->syntax.separator != ',' || one.record().used < other.record().used)
    return false;
  return count_numbers(*one.sample) > count_numbers(*other.sample) ||
         (one.record().used > other.record().used && other.record().is_spaced());
}

// For a table that begins with the first record. If no reading is sound, returns the one whose
// error will say the most.
Result<HeaderPlace> choose_separator(std::span<const CsvSample> samples,
                                     const CsvOptions& options) {
  const CsvSample& usual = samples.front();
  Readings found = readings_that(samples, is_table);
  const bool is_exact = !found.empty();
  if (!is_exact) found = readings_that(samples, is_table_with_ragged_ends);
  if (found.size() == 2 && is_better_reading({.sample = found[1]}, {.sample = found[0]}))
    found.erase(found.begin());
  if (found.size() > 1) return ambiguous_separator(options, *found[0], *found[1]);
  if (!found.empty()) {
    if (!is_exact && is_one_column(usual) && found[0]->records.front().filled < 2)
      return ambiguous_separator(options, usual, *found[0]);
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
      // A title may be the name of a column, so several names go before a single one.
      const auto rank = [](const SampleRecord& each) {
        return std::tuple(each.filled == 1, each.line, kMaxCsvFields - each.filled);
      };
      if (!best || rank(record) < rank(best->record())) best = {.sample = &sample, .index = i};
    }
  }
  return best;
}

Result<HeaderPlace> check_rows_above(HeaderPlace place, const CsvOptions& options) {
  const CsvTitles titles(place.sample->records, place.index);
  if ((options.skips_titles != false && titles.are_certain_above_names()) ||
      (options.skips_titles == true && titles.are_plausible()))
    return place;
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

// Returns the last record that begins a table below what the user has declared to be titles.
std::optional<HeaderPlace> find_below_declared_titles(const CsvSample& sample) {
  const std::span records(sample.records);
  std::optional<HeaderPlace> found;
  for (std::size_t i = 1; i < kMaxTitleRows && i + 1 < records.size(); ++i) {
    const auto is_row = [&](const SampleRecord& each) {
      return each.is_empty() || each.fits(records[i]);
    };
    if (records[i].filled > 1 && CsvTitles(records, i).are_plausible() &&
        std::ranges::all_of(records.subspan(i), is_row))
      found = {.sample = &sample, .index = i};
  }
  return found;
}

// A file that seems to have one column takes another separator only for a header that is marked.
std::optional<HeaderPlace> skip_declared_titles(std::span<const CsvSample> samples,
                                                const CsvSample& chosen) {
  if (!is_one_column(chosen)) return find_below_declared_titles(chosen);
  const Readings found = readings_that(samples, [](const CsvSample& sample) {
    const std::optional<HeaderPlace> below = find_below_declared_titles(sample);
    return below && CsvTitles(sample.records, below->index).is_header_marked();
  });
  return found.size() == 1 ? find_below_declared_titles(*found.front()) : std::nullopt;
}

// Returns the last record below certain titles that names the columns of all rows. Titles and rows
// may have any number of separators at their ends.
std::optional<HeaderPlace> find_below_certain_titles(const CsvSample& sample) {
  const std::span records(sample.records);
  std::optional<HeaderPlace> found;
  for (std::size_t i = 1; !sample.error && i < kMaxTitleRows && i + 1 < records.size(); ++i) {
    const auto is_row = [&](const SampleRecord& each) {
      return each.is_empty() || (each.fits(records[i]) && each.used <= records[i].used);
    };
    if (records[i].filled > 1 && std::ranges::all_of(records.subspan(i), is_row) &&
        CsvTitles(records, i).are_certain(sample.syntax.separator))
      found = {.sample = &sample, .index = i};
  }
  return found;
}

// Returns the first record that a separator splits, if it splits most of the following ones alike.
std::optional<HeaderPlace> find_split_lines(const CsvSample& sample) {
  const std::span records(sample.records);
  for (std::size_t i = 1; i < kMaxTitleRows && i + 1 < records.size(); ++i) {
    const auto rows = records.subspan(i + 1);
    const auto is_row = [&](const SampleRecord& each) { return each.fits(records[i]); };
    if (records[i].filled > 1 && std::ranges::count_if(rows, is_row) * 3 >= std::ssize(rows) * 2)
      return HeaderPlace{.sample = &sample, .index = i};
  }
  return std::nullopt;
}

// A table without commas below a title is also a valid file of one column.
Result<HeaderPlace> check_one_column(std::span<const CsvSample> samples,
                                     const CsvOptions& options) {
  const CsvSample& usual = samples.front();
  std::optional<HeaderPlace> split;
  for (const CsvSample& sample : samples) {
    const std::optional<HeaderPlace> found = find_split_lines(sample);
    if (found && (!split || found->record().line < split->record().line)) split = found;
  }
  if (!split) return HeaderPlace{.sample = &usual};
  const std::optional<HeaderPlace> certain = find_below_certain_titles(*split->sample);
  const HeaderPlace table = certain.value_or(*split);
  const SampleRecord& header = table.record();
  const CsvTitles titles(table.sample->records, table.index);
  const std::string advice = "If " + shown_cell(usual.records.front().cells.front()) +
                             " is a title, use " + header_option(options, header) + ".";
  if (certain && titles.speak_against_one_column() &&
      (titles.is_header_marked() || header.filled > 2))
    return table;
  return csv_line_error(header.line, " may be the header. " + advice +
                                         " If the file has one column, use " +
                                         separator_option(options, usual) + ".");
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
    if (unnamed == 0 || is_spelled_number(other.cells.front())) continue;
    const bool is_above_values =
        i == 1 && records.size() > 2 && !has_value(other) && has_value(records[2]);
    if (unnamed * 2 < other.used && !other.follows_blank_row && !is_above_values) continue;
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

Result<HeaderPlace> check_titles(std::span<const CsvSample> samples, HeaderPlace place,
                                 const CsvOptions& options) {
  const CsvTitles titles(place.sample->records, place.index);
  const SampleRecord& first = place.sample->records.front();
  const SampleRecord& header = place.record();
  // With another separator, a title may be the header of a table that has a faulty row.
  const auto has_no_titles = [&](const CsvSample& sample) {
    return &sample != place.sample && sample.width() > 1 && count_full_rows(&sample) > 1;
  };
  const bool is_certain = titles.are_certain(place.sample->syntax.separator);
  const bool is_likely = is_certain || (options.skips_titles == true && titles.are_plausible());
  if ((is_certain && titles.is_header_marked()) ||
      (is_likely && std::ranges::none_of(samples, has_no_titles))) {
    for (const CsvSample& sample : samples) {
      const std::optional<HeaderPlace> other = find_table_below_titles({&sample, 1});
      if (&sample == place.sample || !other || other->record().line != header.line) continue;
      if (is_better_reading(*other, place)) return *other;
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
  const bool begins_with_table = std::ranges::any_of(samples, is_table_with_ragged_ends);
  const std::optional<HeaderPlace> titled =
      begins_with_table ? std::nullopt : find_table_below_titles(samples);
  if (titled && !is_one_column(samples.front())) return check_titles(samples, *titled, options);
  Result<HeaderPlace> place =
      titled ? HeaderPlace{.sample = &samples.front()} : choose_separator(samples, options);
  if (!place) return place;
  const CsvSample& chosen = *place->sample;
  if (options.skips_titles == true) {
    if (const auto below = skip_declared_titles(samples, chosen)) return *below;
  }
  if (is_one_column(chosen)) return check_one_column(samples, options);
  place = check_padded_title(*place, options);
  if ((place && begins_with_table) || options.skips_titles == false) return place;
  // The first record is in doubt as a header, or the rows do not fit it.
  const Readings found = readings_that(samples, [&](const CsvSample& sample) {
    return (&sample == &chosen || chosen.width() == 1) && find_below_certain_titles(sample);
  });
  if (found.size() == 1) return *find_below_certain_titles(*found.front());
  return place;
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
