// Gives programs that were written for an earlier release the CSV that they expect.
#pragma once

#include <cstdint>

#include "common/csv/csv_options.hpp"

namespace quorate {

enum class CompatRelease : std::uint8_t { none, v0_2, v0_3 };

// Returns the release that the environment variable QUORATE_COMPAT names. Error:
// malformed_request.
Result<CompatRelease> compat_release();

// Returns the defaults with which an import reads a file as that release did.
CsvOptions default_csv_options(CompatRelease release);

}  // namespace quorate
