#include "common/csv/csv_compat.hpp"

#include <cstdlib>

namespace quorate {

Result<CompatRelease> compat_release() {
  const char* const variable = std::getenv("QUORATE_COMPAT");
  const std::string_view release = variable == nullptr ? "" : variable;
  if (release.empty()) return CompatRelease::none;
  if (release == "0.2") return CompatRelease::v0_2;
  if (release == "0.3") return CompatRelease::v0_3;
  return fail(ErrorCode::malformed_request,
              "QUORATE_COMPAT must be 0.2, 0.3 or empty, not \"" + std::string(release) + "\".");
}

CsvOptions default_csv_options(CompatRelease release) {
  if (release == CompatRelease::none) return {};
  if (release == CompatRelease::v0_3) {
    return {.skips_repeated_headers = true,
            .skips_empty_rows = true,
            .presumes_padding = true,
            .skips_titles = true,
            .accepts_conversions = true};
  }
  return {.separator = ',',
          .header_line = 1,
          .skips_spaces = false,
          .skips_repeated_headers = false,
          .skips_empty_rows = false,
          .unescapes_formulas = false,
          .keeps_text = true};
}

}  // namespace quorate
