// Names the release to follow where two releases gave different results for the same request.
// docs/operating/upgrading.md lists those cases.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

enum class Compatibility : std::uint8_t { v0_1, v0_2, v0_3, v0_4, v0_5, v1_0 };

inline constexpr Compatibility kNewestCompatibility = Compatibility::v1_0;
inline constexpr std::array<std::string_view, 6> kCompatibilityNames{"0.1", "0.2", "0.3",
                                                                     "0.4", "0.5", "1.0"};

inline std::string to_string(Compatibility release) {
  return std::string(kCompatibilityNames.at(static_cast<std::size_t>(release)));
}

inline std::optional<Compatibility> parse_compatibility(std::string_view text) {
  // Clusters that were created with a preview of 1.0 have stored this.
  if (text == "0.6") return Compatibility::v1_0;
  const auto* const found = std::ranges::find(kCompatibilityNames, text);
  if (found == kCompatibilityNames.end()) return std::nullopt;
  return static_cast<Compatibility>(found - kCompatibilityNames.begin());
}

}  // namespace quorate
