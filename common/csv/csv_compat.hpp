// Gives programs that were written for an earlier release the CSV that they expect.
#pragma once

#include <optional>

#include "common/csv/csv_options.hpp"
#include "core/cluster/compatibility.hpp"

namespace quorate {

// Returns the release that the environment variable QUORATE_COMPAT names, if any. Error:
// malformed_request.
Result<std::optional<Compatibility>> compat_release();

// Returns the defaults with which an import reads a file as that release did.
CsvOptions default_csv_options(Compatibility release);

}  // namespace quorate
