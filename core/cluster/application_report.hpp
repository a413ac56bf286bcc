// What a volume's owner says about its command.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace quorate {

struct ApplicationReport {
  enum class State : std::uint8_t {
    // The host has no command, or stands by.
    none,
    // It has not been started, or has not passed a health check yet.
    starting,
    running,
    unhealthy,
    exited,
  };

  State state = State::none;
  // Of the last failure.
  std::uint8_t exit_code = 0;
  // In a row. A minute of work ends the series.
  std::uint32_t failures = 0;
};

// In the order of the states. They are part of the API.
inline constexpr std::array<std::string_view, 5> kApplicationStates{"none", "starting", "running",
                                                                    "unhealthy", "exited"};

inline std::string_view to_string(ApplicationReport::State state) {
  return kApplicationStates.at(static_cast<std::size_t>(state));
}

}  // namespace quorate
