#include "clients/volume/cli/supervision_options.hpp"

#include <array>

#include "clients/child/health_check.hpp"
#include "clients/cpp/duration_option.hpp"

namespace quorate::volume {
namespace {

// Those that images name as their STOPSIGNAL, and that a program can catch.
constexpr auto kStopSignals = std::to_array<std::pair<std::string_view, int>>({{"TERM", SIGTERM},
                                                                               {"INT", SIGINT},
                                                                               {"QUIT", SIGQUIT},
                                                                               {"HUP", SIGHUP},
                                                                               {"USR1", SIGUSR1},
                                                                               {"USR2", SIGUSR2},
                                                                               {"WINCH", SIGWINCH},
                                                                               {"PWR", SIGPWR}});
constexpr std::uint32_t kLongestStopTimeoutMs = 3'600'000;

// Replaces a name such as SIGINT or int with its number. Returns what is wrong otherwise.
std::string to_stop_signal(std::string& text) {
  std::string names;
  for (const auto& [name, number] : kStopSignals) {
    if (equal_ignoring_case(text, name) || equal_ignoring_case(text, "SIG" + std::string(name)) ||
        text == std::to_string(number)) {
      text = std::to_string(number);
      return {};
    }
    names.append(names.empty() ? "" : ", ").append(name);
  }
  return "must be one of " + names;
}

// Docker's option counts seconds, and Quorate's others milliseconds.
std::string lack_of_unit(const std::string& text) {
  const bool is_duration =
      std::ranges::any_of(text, is_letter) && parse_duration(text, DurationUnit::milliseconds);
  return is_duration ? "" : "must be a duration with a unit, such as 30s or 2m";
}

}  // namespace

void add_supervision_options(CLI::App& command, CLI::Option& program,
                             child::Supervision& supervision) {
  command.add_flag(
      "--restart", supervision.restarts,
      "Start the command again when it ends, after a pause that grows to a minute. After "
      "three failures in a row, a standby that has not had them tries.");
  const auto set_health_url = [&supervision](const std::string& url) {
    supervision.health_url = url;
    supervision.restarts = true;
  };
  command
      .add_option_function<std::string>(
          "--health", set_health_url,
          "As --restart, and also restart the command if this URL has given no status below "
          "400 for 15 s. After each start, it has 15 minutes for the first.")
      ->type_name("URL")
      ->check(child::health_url_problem);
  command
      .add_option("--stop-signal", supervision.stop_signal,
                  "What asks the command to end, in place of SIGTERM.")
      ->type_name("SIGNAL")
      ->transform(CLI::Validator(to_stop_signal, ""))
      ->needs(&program);
  const auto set_stop_timeout = [&supervision](const std::uint32_t& ms) {
    supervision.stop_timeout = std::chrono::milliseconds(ms);
  };
  command
      .add_option_function<std::uint32_t>(
          "--stop-timeout", set_stop_timeout,
          "Kill the command this long after it was asked to end. By default, that is 30s in "
          "a move, and a host that is stopped waits for it.")
      ->type_name("DURATION")
      ->transform(duration_in(DurationUnit::milliseconds))
      ->transform(CLI::Validator(lack_of_unit, ""))
      ->check(CLI::Range(0U, kLongestStopTimeoutMs).description(""));
}

}  // namespace quorate::volume
