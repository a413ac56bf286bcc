// Groups the rows of a CSV file into transactions, as a plan of CsvSurvey says. The shell and
// uploads only supply the text, and send what comes out. The same text always gives the same
// batches, however it arrives.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/digest.hpp"
#include "common/csv/csv_rows.hpp"
#include "common/csv/row_batch.hpp"

namespace quorate {

// The start of a file: so many rows, with this digest of their fields.
struct ImportPrefix {
  std::uint64_t rows = 0;
  Digest digest = {};
  bool operator==(const ImportPrefix&) const = default;
};

class CsvLoader {
 public:
  struct Options {
    BatchLimits limits;
    // A batch that would have more rows is an error.
    std::size_t most_rows = kMaxParameterRows;
    // How many rows at the start are left out.
    std::uint64_t skip_rows = 0;
    bool has_digest = false;
  };

  CsvLoader(const CsvPlan& plan, Options options)
      : rows_(plan), width_(plan.rules.size()), options_(options) {}

  // Takes the next chunk of the file, from its start. An empty one is the end.
  void add(std::string_view text);
  // Returns true if there are no more batches.
  bool is_over() const { return rows_.is_over() && lines_.empty(); }

  // Passes the rows that are left out. Returns false if that needs more text. Errors: as take().
  Result<bool> skip();
  // Returns nullopt if the next batch needs more text, or if is_over(). Errors, which name the
  // line: malformed_request, limit_exceeded.
  Result<std::optional<RowBatch>> take();

  // The file up to the last row that was read. Its digest needs `has_digest`.
  const ImportPrefix& prefix() const { return prefix_; }
  std::vector<std::string> notes() const { return rows_.notes(); }

 private:
  Result<const CsvRow*> next_row();

  CsvRows rows_;
  std::size_t width_;
  Options options_;
  ParameterRowsWriter writer_;
  // Of the rows in the writer.
  std::vector<std::uint64_t> lines_;
  ImportPrefix prefix_;
  std::string fields_;
};

}  // namespace quorate
