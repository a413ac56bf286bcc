#include "config/toml_file.hpp"

#include <toml++/toml.h>

#include <filesystem>
#include <sstream>

#include "base/text/text_file.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxConfigBytes = 16UL * 1024 * 1024;

std::string at(const std::string& path, const toml::source_region& source) {
  return path + ":" + std::to_string(source.begin.line) + ":" + std::to_string(source.begin.column);
}

std::string text_of(const toml::node& node) {
  if (const auto text = node.value_exact<std::string>()) return *text;
  // TOML may write it in another base, or with underscores.
  if (const auto number = node.value_exact<std::int64_t>()) return std::to_string(*number);
  std::ostringstream text;
  text << toml::toml_formatter(node);
  return text.str();
}

}  // namespace

std::expected<GivenSettings, std::string> read_toml_file(const std::string& path) try {
  if (std::filesystem::is_directory(path))
    return std::unexpected("The configuration file " + path + " is a directory.");
  const Result<std::string> text = read_text_file(path, kMaxConfigBytes);
  if (!text) {
    const ErrorCode code = text.error().code;
    if (code != ErrorCode::not_found && code != ErrorCode::io_error)
      return std::unexpected(text.error().message);
    return std::unexpected("The configuration file " + path + " cannot be read.");
  }
  GivenSettings given;
  for (const auto& [key, node] : toml::parse(with_line_ends(*text), path)) {
    GivenSetting& setting = given[std::string(key.str())];
    setting.place = at(path, key.source()) + ": " + std::string(key.str());
    if (const toml::array* const list = node.as_array()) {
      for (const toml::node& element : *list) setting.values.push_back(text_of(element));
    } else {
      setting.values.push_back(text_of(node));
    }
  }
  return given;
} catch (const toml::parse_error& error) {
  return std::unexpected(at(path, error.source()) + ": " + std::string(error.description()) + ".");
}

}  // namespace quorate
