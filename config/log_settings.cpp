#include "config/log_settings.hpp"

#include <algorithm>
#include <array>

#include "config/setting_makers.hpp"

namespace quorate {
namespace {

constexpr std::array<std::string_view, 6> kLogLevels{"trace", "debug", "info",
                                                     "warn",  "error", "off"};

Applied apply_log_format(ServeConfig& config, std::string_view given) {
  if (given != "text" && given != "json") return std::unexpected("must be text or json");
  config.log_format = given;
  return {};
}

Applied apply_log_level(ServeConfig& config, std::string_view given) {
  if (std::ranges::find(kLogLevels, given) == kLogLevels.end()) {
    return std::unexpected("must be trace, debug, info, warn, error or off");
  }
  config.log_level = given;
  return {};
}

}  // namespace

void add_log_settings(std::vector<Setting>& settings, const std::string& group) {
  settings.push_back({.name = "log-level",
                      .group = group,
                      .value_name = "LEVEL",
                      .documentation = "What is logged: trace, debug, info, warn, error or off.",
                      .default_text = defaults().log_level,
                      .is_live = true,
                      .apply = apply_log_level});
  settings.push_back({.name = "log-format",
                      .group = group,
                      .value_name = "text|json",
                      .documentation = "The format of log lines.",
                      .default_text = defaults().log_format,
                      .apply = apply_log_format});
  settings.push_back({.name = "log-slow-ms",
                      .group = group,
                      .value_name = "MS|off",
                      .documentation = "Logs statements that take longer, without their values.",
                      .default_text = "off",
                      .is_live = true,
                      .apply = setter([](ServeConfig& c) -> auto& { return c.log_slow; },
                                      parse_milliseconds_or_off)});
  settings.push_back(
      {.name = "log-requests",
       .group = group,
       .value_name = "true|false",
       .documentation = "Logs every request, not only those that failed.",
       .default_text = "false",
       .is_live = true,
       .apply = boolean_setter([](ServeConfig& c) -> auto& { return c.http.log_requests; })});
  settings.push_back(text(
      "trace-to", group, "URL", [](ServeConfig& c) -> auto& { return c.trace.to; },
      "An OpenTelemetry collector that accepts traces over HTTP, such as http://127.0.0.1:4318. "
      "Without it, OTEL_EXPORTER_OTLP_ENDPOINT names one."));
  settings.push_back(count(
      "trace-one-in", group, 1'000'000'000,
      [](ServeConfig& c) -> auto& { return c.trace.sampling.one_in; },
      "Traces one in N of the requests that come without a traceparent."));
}

}  // namespace quorate
