// What a volume's owner says about its command.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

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

struct ServiceReport {
  std::string name = {};
  // As that of a project, or "paused".
  std::string state = {};
};

// One Compose project of a volume.
struct ProjectReport {
  static constexpr std::size_t kMostListed = 100;
  // In all listed projects together.
  static constexpr std::size_t kMostServices = 400;
  static constexpr std::size_t kMaxNameBytes = 80;
  static constexpr std::size_t kMaxStateBytes = 16;
  static constexpr std::size_t kMaxProblemBytes = 300;

  std::string name = {};
  // From the volume's top, which itself is ".".
  std::string path = {};
  // "starting", "running", "unhealthy", "exited", "finished" or "stopped".
  std::string state = {};
  // In a row.
  std::uint32_t failures = 0;
  std::string problem = {};
  std::vector<ServiceReport> services = {};
  // Empty unless its host holds packets. "response" if only these wait, and "commit" if its calls
  // do.
  std::string sync = {};
  // For "commit": a clause such as "its service a has a device".
  std::string sync_reason = {};
};

// In the order of the states. They are part of the API.
inline constexpr std::array<std::string_view, 5> kApplicationStates{"none", "starting", "running",
                                                                    "unhealthy", "exited"};

inline std::string_view to_string(ApplicationReport::State state) {
  return kApplicationStates.at(static_cast<std::size_t>(state));
}

}  // namespace quorate
