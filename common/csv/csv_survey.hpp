// Looks at the rows of a file, or at its first ones, to decide how they are imported.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/csv/column_survey.hpp"
#include "common/csv/csv_blob.hpp"
#include "common/csv/csv_plan.hpp"
#include "common/csv/csv_records.hpp"

namespace quorate {

// Takes constant memory. Errors: malformed_request, limit_exceeded.
class CsvSurvey {
 public:
  CsvSurvey(CsvOptions options, CsvTarget target)
      : options_(std::move(options)), target_(std::move(target)) {}

  // Takes the next chunk of the file, from its start. An empty one is the end.
  Result<void> add(std::string_view text);
  // Call once, after all of the file or its start. A new table gets the types that change none of
  // the values so far. Fails if these can be read in two ways. An empty file has no columns.
  Result<CsvPlan> plan();

 private:
  Result<void> begin(bool is_whole);
  Result<void> add_records(std::string_view text, bool is_last);
  Result<void> try_conversion(std::size_t column, std::uint64_t line, const CsvField& field);
  void survey_numbers(const CsvRecord& record);
  // Fails if a row of units or totals may be all that keeps the new column from being numeric.
  Result<void> check_lone_text(std::size_t column, std::size_t place) const;
  // Returns what the columns agree on.
  ColumnSpelling spelling_of_file();
  // Gives the column its type if it has none.
  Result<ColumnRule> plan_column(CsvPlan& plan, CsvColumn& column, std::size_t place,
                                 const ColumnSpelling& of_file);

  CsvOptions options_;
  CsvTarget target_;
  // The text so far, until it has decided the layout.
  std::string start_;
  CsvLayout layout_;
  std::optional<CsvRecords> records_;
  FormulaEscapes escapes_;
  // One of each for every column of the layout, and the indexes of the columns that they look at.
  std::vector<ColumnSurvey> columns_;
  std::vector<BlobSurvey> blobs_;
  std::vector<ColumnConversion> conversions_;
  // The first value that had two readings when it came.
  std::vector<ColumnSurvey::Example> undecided_;
  std::vector<std::size_t> numeric_columns_;
  std::vector<std::size_t> blob_columns_;
  bool has_row_ = false;
  // The line of the first row if it has no number, and that of the last one if it has one; else 0.
  std::uint64_t units_line_ = 0;
  std::uint64_t totals_line_ = 0;
  // The first field of the last row that is not blank.
  std::size_t label_field_ = 0;
};

}  // namespace quorate
