// What a volume's owner says about its command.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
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

// An end of the application that nobody has asked for, or a start that has failed.
struct ApplicationExit {
  static constexpr std::size_t kMaxCauseBytes = 200;
  // Of each host.
  static constexpr std::size_t kMostKept = 3;

  // Since 1970, by the host's clock.
  std::int64_t at_ms = 0;
  std::uint8_t exit_code = 0;
  std::string cause = {};
};

// In the order of the states. They are part of the API.
inline constexpr std::array<std::string_view, 5> kApplicationStates{"none", "starting", "running",
                                                                    "unhealthy", "exited"};

inline std::string_view to_string(ApplicationReport::State state) {
  return kApplicationStates.at(static_cast<std::size_t>(state));
}

}  // namespace quorate
