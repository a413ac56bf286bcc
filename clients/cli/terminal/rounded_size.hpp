// Shows a number of bytes as in "1.5 MiB".
#pragma once

#include <spdlog/fmt/fmt.h>

#include <array>
#include <cstdint>
#include <string>

namespace quorate {

inline std::string rounded_size(std::uint64_t bytes) {
  constexpr std::array kSizeUnits{"KiB", "MiB", "GiB", "TiB"};
  constexpr double kStep = 1024;
  double size = static_cast<double>(bytes) / kStep;
  std::size_t unit = 0;
  for (; size >= kStep && unit + 1 < kSizeUnits.size(); ++unit) size /= kStep;
  return fmt::format("{:.1f} {}", size, kSizeUnits.at(unit));
}

}  // namespace quorate
