#include "common/csv/csv_sample.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/util/ascii.hpp"

namespace quorate {
namespace {

constexpr std::size_t kSampleRecords = 200;
constexpr std::size_t kSampleCells = 100'000;

CsvSample read_sample(std::string_view text, bool is_whole, CsvSyntax syntax,
                      std::uint64_t first_line) {
  CsvSample sample{.syntax = syntax};
  CsvReader reader(syntax);
  reader.add(text);
  if (is_whole) reader.end();
  bool was_blank = false;
  for (std::size_t cells = 0; sample.records.size() < kSampleRecords && cells < kSampleCells;) {
    const Result<const CsvRecord*> next = reader.next();
    if (!next) sample.error = next.error();
    if (!next || *next == nullptr) break;
    if ((*next)->line < first_line) continue;
    SampleRecord record{.line = (*next)->line, .follows_blank_row = was_blank};
    for (const CsvField& field : (*next)->fields) {
      record.cells.emplace_back(field.text);
      record.is_quoted.push_back(field.is_quoted);
      if (!field.is_quoted && field.text.contains('"')) sample.has_bare_quotes = true;
      if (is_blank_cell(field.text)) continue;
      ++record.filled;
      record.used = record.cells.size();
    }
    was_blank = record.is_empty();
    if (was_blank && record.cells.size() == 1) continue;
    cells += record.cells.size();
    sample.records.push_back(std::move(record));
  }
  return sample;
}

// Whether the file is typed with spaces after its separators, also before a quoted field.
bool has_spaces_before_quotes(const CsvSample& sample) {
  const auto first = std::ranges::find_if(
      sample.records, [](const SampleRecord& record) { return record.used > 1; });
  if (first == sample.records.end() || !first->is_spaced()) return false;
  return std::ranges::any_of(sample.records, [](const SampleRecord& record) {
    for (std::size_t i = 1; i < record.cells.size(); ++i) {
      if (!record.is_quoted[i] && trim_blanks(record.cells[i]).starts_with('"')) return true;
    }
    return false;
  });
}

}  // namespace

bool SampleRecord::fits(const SampleRecord& header) const {
  return used <= header.cells.size() && cells.size() >= header.used;
}

bool SampleRecord::is_spaced() const {
  for (std::size_t i = 1; i < cells.size(); ++i) {
    if (!is_quoted[i] && !cells[i].empty() && !cells[i].starts_with(' ')) return false;
  }
  return true;
}

bool CsvSample::is_regular_from(std::size_t first) const {
  if (error || first >= records.size()) return false;
  return std::ranges::all_of(records | std::views::drop(first), [&](const SampleRecord& record) {
    return record.cells.size() == records[first].cells.size() || record.is_empty();
  });
}

std::vector<CsvSample> sample_csv(std::string_view text, bool is_whole, std::string_view separators,
                                  std::optional<bool> skips_spaces, std::uint64_t first_line) {
  std::vector<CsvSample> samples;
  for (const char separator : separators) {
    const auto read = [&](bool skips) {
      return read_sample(text, is_whole, {.separator = separator, .skips_spaces = skips},
                         first_line);
    };
    CsvSample& sample = samples.emplace_back(read(skips_spaces.value_or(false)));
    if (skips_spaces || !has_spaces_before_quotes(sample)) continue;
    if (CsvSample other = read(true); !other.error && !other.has_bare_quotes)
      sample = std::move(other);
  }
  return samples;
}

}  // namespace quorate
