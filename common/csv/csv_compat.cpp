#include "common/csv/csv_compat.hpp"

#include <cstdlib>

namespace quorate {

Result<std::optional<Compatibility>> compat_release() {
  const char* const variable = std::getenv("QUORATE_COMPAT");
  const std::string_view release = variable == nullptr ? "" : variable;
  const std::optional<Compatibility> named = parse_compatibility(release);
  if (release.empty() || named >= Compatibility::v0_2) return named;
  return fail(ErrorCode::malformed_request,
              "QUORATE_COMPAT must be 0.2, 0.3, 0.4, 0.5, 1.0 or empty, not \"" +
                  std::string(release) + "\".");
}

CsvOptions default_csv_options(Compatibility release) {
  if (release > Compatibility::v0_4) return {};
  if (release == Compatibility::v0_4) return {.presumes_data = true, .presumes_one_column = true};
  if (release == Compatibility::v0_3) {
    return {.skips_repeated_headers = true,
            .skips_empty_rows = true,
            .presumes_padding = true,
            .presumes_one_column = true,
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
