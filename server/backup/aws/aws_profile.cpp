#include "server/backup/aws/aws_profile.hpp"

#include <cstdlib>
#include <filesystem>
#include <ranges>

#include "core/text/text_file.hpp"
#include "core/util/ascii.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMostProfileBytes = 1024UL * 1024;

}  // namespace

std::string aws_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

Result<AwsProfile> AwsProfile::read() {
  AwsProfile profile;
  const std::string named = aws_variable("AWS_PROFILE");
  profile.name_ = named.empty() ? "default" : named;
  const Result<bool> is_configured =
      profile.add_file("AWS_CONFIG_FILE", "config", "profile " + profile.name_);
  if (!is_configured) return fail(is_configured);
  const Result<bool> has_keys =
      profile.add_file("AWS_SHARED_CREDENTIALS_FILE", "credentials", profile.name_);
  if (!has_keys) return fail(has_keys);
  if (named.empty() || *is_configured || *has_keys) return profile;
  return fail(ErrorCode::malformed_request,
              "AWS_PROFILE names " + named + ", but there is no such profile.");
}

// Returns whether the file has the section. Nested settings count like the others.
Result<bool> AwsProfile::add_file(const char* variable, const char* usual,
                                  const std::string& section) {
  std::string path = aws_variable(variable);
  if (path.empty()) path = aws_variable("HOME") + "/.aws/" + usual;
  if (std::error_code absent; !std::filesystem::is_regular_file(path, absent)) return false;
  const Result<std::string> text = read_text_file(path, kMostProfileBytes);
  if (!text) return fail(ErrorCode::io_error, text.error().message);
  bool is_found = false;
  bool is_inside = false;
  for (const auto each : std::views::split(*text, '\n')) {
    std::string_view line(each);
    line = trim_blanks(line.substr(0, line.find('\r')));
    const std::size_t equals = line.find('=');
    if (line.starts_with('[')) {
      const std::string_view title = trim_blanks(line.substr(1, line.find(']') - 1));
      is_inside = title == section || (title == "default" && name_ == title);
      is_found |= is_inside;
    } else if (is_inside && equals != std::string_view::npos) {
      // A comment becomes a key that nobody asks for.
      values_[to_lower(trim_blanks(line.substr(0, equals)))] = trim_blanks(line.substr(equals + 1));
    }
  }
  return is_found;
}

std::string AwsProfile::value(const std::string& key) const {
  const auto found = values_.find(key);
  return found == values_.end() ? "" : found->second;
}

std::string AwsProfile::setting(const char* variable, const std::string& key) const {
  const std::string given = aws_variable(variable);
  return given.empty() ? value(key) : given;
}

std::string AwsProfile::region() const {
  std::string region = aws_variable("AWS_REGION");
  if (region.empty()) region = setting("AWS_DEFAULT_REGION", "region");
  return region.empty() ? "us-east-1" : region;
}

}  // namespace quorate
