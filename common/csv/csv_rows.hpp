// Turns a CSV file into rows of values, as a plan says.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/csv/column_guard.hpp"
#include "common/csv/column_survey.hpp"
#include "common/csv/csv_plan.hpp"
#include "common/csv/csv_records.hpp"

namespace quorate {

struct CsvValue {
  enum class Kind : std::uint8_t { null, text, integer, real, blob };
  Kind kind = Kind::null;
  // A number is written as in JSON, or is an infinity. A BLOB is its bytes.
  std::string_view text = {};
};

struct CsvRow {
  // One for each column of the plan.
  std::vector<CsvValue> values;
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
  Result<CsvValue> to_value(std::size_t column, const CsvField& field);
  Result<CsvValue> to_blob(std::size_t column, const CsvField& field);
  Result<CsvValue> to_number(std::size_t column, std::string_view field);
  Result<std::optional<CsvNumber>> read_number(std::size_t column, std::string_view text);

  CsvPlan plan_;
  CsvRecords records_;
  CsvRow row_;
  // For each column: its number or BLOB in this row, and its first value that stays text
  // although the column is for something else.
  std::vector<std::string> converted_;
  std::vector<ColumnSurvey::Example> strays_;
  std::vector<ColumnGuard> guards_;
};

}  // namespace quorate
