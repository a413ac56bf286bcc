// Decides which separator a file has, and which record is its header. Where two readings are
// possible, it picks neither: the error names the options that decide.
#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "common/csv/csv_options.hpp"
#include "common/csv/csv_sample.hpp"

namespace quorate {

struct HeaderPlace {
  const CsvSample* sample = nullptr;
  // The records before this one are titles.
  std::size_t index = 0;

  const SampleRecord& record() const { return sample->records[index]; }
};

// Tells whether an existing table has a column of this name. Empty for a new table.
using IsColumnName = std::function<bool(std::string_view)>;

// In both functions, the first sample has the default separator, and at least one sample has a
// record. Errors: malformed_request, and those of the samples.

Result<HeaderPlace> find_header(std::span<const CsvSample> samples, const CsvOptions& options,
                                const IsColumnName& is_column);

// For a file without a header. `columns` is 0 for a new table.
Result<HeaderPlace> find_first_row(std::span<const CsvSample> samples, const CsvOptions& options,
                                   std::size_t columns);

}  // namespace quorate
