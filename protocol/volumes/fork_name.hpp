// Names the forks that Quorate itself makes of a volume.
#pragma once

#include <fmt/chrono.h>

#include <cstdint>
#include <ctime>
#include <string>
#include <string_view>

#include "base/util/random_number.hpp"

namespace quorate::volume {

inline constexpr std::string_view kBeforeRestore = "before-restore";

inline std::string start_of_fork_names(std::string_view volume, std::string_view purpose) {
  return fmt::format("{:.85}.{}-", volume, purpose);
}

// Has the volume's name, the purpose, the time in UTC and a random part.
inline std::string new_fork_name(std::string_view volume, std::string_view purpose) {
  return fmt::format("{}{:%Y%m%d-%H%M%S}Z-{:08x}", start_of_fork_names(volume, purpose),
                     fmt::gmtime(std::time(nullptr)), static_cast<std::uint32_t>(random_number()));
}

}  // namespace quorate::volume
