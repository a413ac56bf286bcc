// Tells the apostrophes that an export has put before formulas from those that belong to a text.
//
// CsvWriter quotes all values of such a row, and no name without a need. Other programs quote
// either the names too, or only the values that need it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/csv/column_survey.hpp"
#include "common/csv/csv_layout.hpp"

namespace quorate {

class FormulaEscapes {
 public:
  FormulaEscapes() = default;
  FormulaEscapes(const CsvLayout& layout, const CsvOptions& options);

  // Notes what a row says about the file. Returns true if its formulas got an apostrophe, as
  // far as the rows so far tell.
  bool add(const CsvRecord& record);
  // Error: malformed_request, if a row has such an apostrophe and nothing tells what it means,
  // or if a later row contradicts it.
  Result<void> check(const CsvOptions& options) const;
  void append_notes(const CsvOptions& options, std::vector<std::string>& notes) const;

 private:
  // What the user has said.
  std::optional<bool> given_;
  bool has_plain_name_ = false;
  // Something shows that the file is no export with escaped formulas, or that it is one.
  bool is_foreign_ = false;
  bool is_marked_ = false;
  // add() has returned true.
  bool has_unescaped_ = false;
  // The first value that looks escaped.
  ColumnSurvey::Example first_;
};

}  // namespace quorate
