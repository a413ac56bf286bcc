// Decides whether the records above a header are titles.
//
// Titles have fewer cells than the header, which has no value. The header is marked by a blank row
// or only comments above it, or by a value in every row below it. The more the titles resemble
// rows, the more marks they need.
#pragma once

#include <cstddef>
#include <span>

#include "common/csv/csv_sample.hpp"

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
  // The same if the header is known to name the columns of the table.
  bool are_certain_above_names() const;
  // Whether the file is hardly a single column whose values contain the separator.
  bool speak_against_one_column() const;
  // Whether they are titles if the user says that the file has some. Lines that may as well be the
  // first rows of a table whose last cells are empty are not.
  bool are_plausible() const;

 private:
  const SampleRecord& header_;
  bool are_narrower_ = true;
  // The header has no value, apart from years or dates above other values.
  bool has_only_names_ = false;
  // A cell of the header is also in a row.
  bool is_name_repeated_ = false;
  // A title has several words; one begins with a number, as a row does; a row has a single cell.
  bool has_phrase_ = false;
  bool has_number_ = false;
  bool has_lone_cell_below_ = false;
  std::size_t rows_ = 0;
  // The lines that are neither empty nor comments, and those of them that have several cells and
  // are neither prose nor a label with its text.
  std::size_t lines_ = 0;
  std::size_t wide_lines_ = 0;
  // How many cells the longest of these lines uses.
  std::size_t most_used_ = 0;
  // The two marks.
  bool is_set_apart_ = false;
  bool is_above_values_ = false;
};

}  // namespace quorate
