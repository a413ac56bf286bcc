// Helpers that create common kinds of settings: a number, a duration, a size or a text.
// `locate(config)` returns a reference to the member of ServeConfig that holds the value.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "config/setting.hpp"
#include "config/setting_values.hpp"

namespace quorate {

using Applied = std::expected<void, std::string>;

// Returns an apply function that stores the result of parse(text) in the member that locate(config)
// returns.
template <typename Locate, typename Parse>
auto setter(Locate locate, Parse parse) {
  return [locate, parse](ServeConfig& config, std::string_view text) -> Applied {
    auto parsed = parse(text);
    if (!parsed) return std::unexpected(parsed.error());
    locate(config) = *parsed;
    return {};
  };
}

// Returns an apply function for a member that is true or false.
template <typename Locate>
auto boolean_setter(Locate locate) {
  return setter(locate, [](std::string_view text) -> Parsed<bool> {
    if (text != "true" && text != "false") return std::unexpected("must be true or false");
    return text == "true";
  });
}

inline const ServeConfig& defaults() {
  static const ServeConfig config;
  return config;
}

template <typename Locate>
Setting bytes(std::string name, std::string group, Locate locate, std::string documentation,
              std::size_t high = SIZE_MAX) {
  ServeConfig config;
  return {.name = std::move(name),
          .group = std::move(group),
          .value_name = "BYTES",
          .documentation = std::move(documentation),
          .default_text = bytes_text(locate(config)),
          .apply = setter(locate, [high](std::string_view text) -> Parsed<std::size_t> {
            const Parsed<std::size_t> size = parse_bytes(text);
            if (size && *size > high) return std::unexpected("must be at most " + bytes_text(high));
            return size;
          })};
}

template <typename Locate>
Setting milliseconds(std::string name, std::string group, Locate locate,
                     std::string documentation) {
  ServeConfig config;
  return {.name = std::move(name),
          .group = std::move(group),
          .value_name = "MS",
          .documentation = std::move(documentation),
          .default_text = std::to_string(std::chrono::milliseconds{locate(config)}.count()),
          .apply = setter(locate, parse_milliseconds)};
}

template <typename Locate>
Setting count(std::string name, std::string group, std::uint64_t high, Locate locate,
              std::string documentation) {
  ServeConfig config;
  return {.name = std::move(name),
          .group = std::move(group),
          .value_name = "N",
          .documentation = std::move(documentation),
          .default_text = std::to_string(locate(config)),
          .apply = setter(locate,
                          [high](std::string_view text) { return parse_number(text, 1, high); })};
}

template <typename Locate>
Setting threads(std::string name, std::string group, Locate locate, std::string documentation) {
  return {.name = std::move(name),
          .group = std::move(group),
          .value_name = "N|auto",
          .documentation = std::move(documentation) + " auto: one for each core, but 2 to 32.",
          .default_text = "auto",
          .apply = setter(locate, [](std::string_view text) -> Parsed<std::size_t> {
            if (text == "auto") return usual_threads();
            return parse_number(text, 1, 256);
          })};
}

template <typename Locate>
Setting text(std::string name, std::string group, std::string value_name, Locate locate,
             std::string documentation) {
  ServeConfig config;
  return {.name = std::move(name),
          .group = std::move(group),
          .value_name = std::move(value_name),
          .documentation = std::move(documentation),
          .default_text = locate(config),
          .apply = setter(locate, [](std::string_view given) -> Parsed<std::string> {
            if (given.empty()) return std::unexpected("must not be empty");
            return std::string(given);
          })};
}

}  // namespace quorate
