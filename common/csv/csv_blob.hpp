// Reads BLOBs from CSV. The shell exports them as x'00ff', and the API as base64.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/csv/column_survey.hpp"
#include "common/csv/csv_layout.hpp"

namespace quorate {

// Returns true for x'00ff'. With quotes around it, such a field is a text.
bool is_blob_literal(std::string_view text);

// Returns nullopt if the field does not have this form. A literal has every form but `text`.
std::optional<std::string> read_csv_blob(const CsvField& field, BlobForm form);

// Returns the error for a value that does not have the form of its column.
std::unexpected<Error> blob_misfit(const CsvOptions& options, const CsvColumn& column,
                                   std::uint64_t line, std::string_view value, BlobForm form);

// Collects what the values of one column say about their form.
class BlobSurvey {
 public:
  void add(std::uint64_t line, const CsvField& field);

  bool is_empty() const { return values_ == 0; }
  bool has_only_literals() const { return values_ != 0 && literals_ == values_; }
  // For a column that is declared as BLOB. Error: malformed_request, if the form is not certain.
  Result<BlobForm> form(const CsvOptions& options, const CsvColumn& column) const;

 private:
  // Empty fields do not count.
  std::uint64_t values_ = 0;
  std::uint64_t literals_ = 0;
  ColumnSurvey::Example not_base64_;
  ColumnSurvey::Example not_hex_;
  // Values that hardly have their form by chance.
  ColumnSurvey::Example padded_base64_;
  ColumnSurvey::Example long_hex_;
};

}  // namespace quorate
