// Names the release to follow where two releases gave different results for the same request.
// docs/operating/upgrading.md lists those cases.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// The numbers are the minor versions.
enum class Compatibility : std::uint8_t { v0_1 = 1, v0_2, v0_3, v0_4, v0_5, v0_6 };

inline constexpr Compatibility kNewestCompatibility = Compatibility::v0_6;

// Returns a text such as "0.4".
inline std::string to_string(Compatibility release) {
  return "0." + std::to_string(static_cast<int>(release));
}

inline std::optional<Compatibility> parse_compatibility(std::string_view text) {
  for (int minor = 1; minor <= static_cast<int>(kNewestCompatibility); ++minor) {
    const auto release = static_cast<Compatibility>(minor);
    if (text == to_string(release)) return release;
  }
  return std::nullopt;
}

}  // namespace quorate
