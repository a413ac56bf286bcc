// Turns a CSV file into rows of values, as a plan says.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/csv/column_survey.hpp"
#include "common/csv/csv_plan.hpp"
#include "common/csv/csv_records.hpp"

namespace quorate {

struct CsvRow {
  // One for each column of the plan.
  std::vector<TextValue> values;
  const CsvRecord* record = nullptr;
};

// The methods are those of CsvReader. The text is that of the whole file.
class CsvRows {
 public:
  explicit CsvRows(CsvPlan plan);

  void add(std::string_view text) { records_.add(text); }
  void end() { records_.end(); }
  bool is_over() const { return records_.is_over(); }
  // Also fails for a value that contradicts those from which the plan was made.
  Result<const CsvRow*> next();
  std::uint64_t line() const { return records_.line(); }

  const std::vector<SkippedRow>& skipped() const { return records_.skipped(); }
  // Sentences about the plan, and about the rows so far.
  std::vector<std::string> notes() const;

 private:
  Result<TextValue> convert(std::size_t column, const CsvField& field);
  Result<TextValue> to_blob(std::size_t column, const CsvField& field);
  Result<TextValue> to_inferred_number(std::size_t column, std::string_view field);

  CsvPlan plan_;
  CsvRecords records_;
  CsvRow row_;
  // For each column: its number or BLOB in this row, and its first value that stays text
  // although the column is for BLOBs.
  std::vector<std::string> converted_;
  std::vector<ColumnSurvey::Example> strays_;
  std::vector<ColumnConversion> conversions_;
};

}  // namespace quorate
