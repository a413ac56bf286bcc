// The first records of a file as one separator splits them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/csv/csv_reader.hpp"

namespace quorate {

struct SampleRecord {
  std::vector<std::string> cells = {};
  std::vector<bool> is_quoted = {};
  std::uint64_t line = 0;
  // How many cells are not blank, and how many there are up to the last such one.
  std::size_t filled = 0;
  std::size_t used = 0;
  bool follows_blank_row = false;

  // Whether it has only separators and spaces. A lone "" is a value.
  bool is_empty() const { return filled == 0 && (cells.size() > 1 || !is_quoted.front()); }
  // Whether it is a row under this header, apart from empty fields at the end of either.
  bool fits(const SampleRecord& header) const;
  // Whether a space follows each separator that is not followed by a quote or by nothing.
  bool is_spaced() const;
};

struct CsvSample {
  CsvSyntax syntax;
  // Without blank lines.
  std::vector<SampleRecord> records = {};
  // A field without quotes around it contains one, which RFC 4180 does not allow.
  bool has_bare_quotes = false;
  // Why the record after the last one cannot be read.
  std::optional<Error> error = {};

  // The number of cells in the first record; 0 if there is none.
  std::size_t width() const { return records.empty() ? 0 : records.front().cells.size(); }
  // Whether there is no error, and all records from this one on have equally many cells.
  bool is_regular_from(std::size_t first) const;
};

// Returns a sample for each of the separators. Lines before `first_line` are left out. Unless the
// text `is_whole`, it may end within a record. If `skips_spaces` is nullopt, spaces are skipped
// only where the quotes make no sense otherwise.
std::vector<CsvSample> sample_csv(std::string_view text, bool is_whole, std::string_view separators,
                                  std::optional<bool> skips_spaces, std::uint64_t first_line);

}  // namespace quorate
