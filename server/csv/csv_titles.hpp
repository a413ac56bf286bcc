// Decides whether the records above a header are titles.
//
// Titles have fewer cells than the header, which has no value. It is marked by a blank row or only
// comments above it, or by a value in every row below it. Comments and one title of a single cell
// need one mark; any other titles need both, and only one of them may have several cells. Two
// names with a comma between them always need the first mark.
#pragma once

#include <cstddef>
#include <span>

#include "server/csv/csv_sample.hpp"

namespace quorate {

// Whether a cell is a number, a date, an amount or an address, and so hardly a name.
bool has_value(const SampleRecord& record);

class CsvTitles {
 public:
  // The records must outlive it. `header` is an index of one.
  CsvTitles(std::span<const SampleRecord> records, std::size_t header);

  bool is_header_marked() const { return are_narrower_ && (is_set_apart_ || is_above_values_); }
  // Whether they keep to the rule above.
  bool are_certain(char separator) const;
  // Whether they are titles if the user says that the file has some. Lines that may as well be the
  // first rows of a table whose last cells are empty are not.
  bool are_plausible() const;

 private:
  const SampleRecord& header_;
  bool are_narrower_ = true;
  // The lines that are neither empty nor comments, and those of them that have several cells.
  std::size_t lines_ = 0;
  std::size_t wide_lines_ = 0;
  // How many cells the longest of these lines uses.
  std::size_t most_used_ = 0;
  // The two marks.
  bool is_set_apart_ = false;
  bool is_above_values_ = false;
};

}  // namespace quorate
