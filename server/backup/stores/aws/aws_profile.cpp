#include "server/backup/stores/aws/aws_profile.hpp"

#include <cstdlib>
#include <filesystem>
#include <ranges>

#include "base/text/text_file.hpp"
#include "base/util/ascii.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMostProfileBytes = 1024UL * 1024;

using ProfileSections = std::map<std::string, AwsProfile::Values>;

// Returns `profile a b` for `[ profile  "a b" ]`.
std::string section_title(std::string_view line) {
  const std::string_view title = trim_blanks(line.substr(1, line.find(']') - 1));
  const std::size_t blank = title.find_first_of(" \t");
  const std::string kind(title.substr(0, blank));
  if (blank == std::string_view::npos || (kind != "profile" && kind != "services"))
    return std::string(title);
  std::string_view name = trim_blanks(title.substr(blank));
  if (name.size() > 1 && (name.front() == '"' || name.front() == '\'') && name.back() == name[0])
    name = name.substr(1, name.size() - 2);
  return kind + " " + std::string(name);
}

// A setting that is indented below `s3 =` gets the key `s3.NAME`.
ProfileSections parse_sections(std::string_view text) {
  ProfileSections sections;
  AwsProfile::Values* section = nullptr;
  std::string parent;
  std::size_t parent_indent = 0;
  for (const auto each : std::views::split(text, '\n')) {
    const std::string_view whole(each);
    const std::string_view line = trim_blanks(whole.substr(0, whole.find('\r')));
    if (line.empty() || line.front() == '#' || line.front() == ';') continue;
    if (line.front() == '[') {
      section = &sections[section_title(line)];
      parent.clear();
      continue;
    }
    const std::size_t delimiter = line.find_first_of("=:");
    if (section == nullptr || delimiter == std::string_view::npos) continue;
    const std::string key = to_lower(trim_blanks(line.substr(0, delimiter)));
    const std::string_view value = trim_blanks(line.substr(delimiter + 1));
    const std::size_t indent = whole.find_first_not_of(" \t");
    if (indent <= parent_indent) parent.clear();
    (*section)[parent + key] = value;
    if (!parent.empty() || !value.empty()) continue;
    parent = key + ".";
    parent_indent = indent;
  }
  return sections;
}

Result<ProfileSections> read_sections(const char* variable, const std::string& usual) {
  std::string path = aws_variable(variable);
  if (path.empty()) path = "~/.aws/" + usual;
  if (path.starts_with("~/")) path.replace(0, 1, aws_variable("HOME"));
  if (std::error_code absent; !std::filesystem::is_regular_file(path, absent)) return {};
  const Result<std::string> text = read_text_file(path, kMostProfileBytes);
  if (!text) return fail(ErrorCode::io_error, text.error().message);
  return parse_sections(*text);
}

// Returns whether there is such a section.
bool add_section(const ProfileSections& sections, const std::string& title,
                 AwsProfile::Values& values) {
  const auto section = sections.find(title);
  if (section == sections.end()) return false;
  for (const auto& [key, value] : section->second) values[key] = value;
  return true;
}

std::string value_among(const AwsProfile::Values& values, const std::string& key) {
  const auto found = values.find(key);
  return found == values.end() ? "" : found->second;
}

}  // namespace

std::string aws_variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

Result<AwsProfile> AwsProfile::read() {
  const char* const variable =
      aws_variable("AWS_PROFILE").empty() ? "AWS_DEFAULT_PROFILE" : "AWS_PROFILE";
  const std::string named = aws_variable(variable);
  const Result<ProfileSections> config = read_sections("AWS_CONFIG_FILE", "config");
  if (!config) return fail(config);
  const Result<ProfileSections> keys = read_sections("AWS_SHARED_CREDENTIALS_FILE", "credentials");
  if (!keys) return fail(keys);
  AwsProfile profile;
  profile.name_ = named.empty() ? "default" : named;
  bool exists = profile.name_ == "default" && add_section(*config, "default", profile.values_);
  exists |= add_section(*config, "profile " + profile.name_, profile.values_);
  exists |= add_section(*keys, profile.name_, profile.values_);
  if (!named.empty() && !exists) {
    return fail(ErrorCode::malformed_request,
                std::string(variable) + " names " + named + ", but there is no such profile.");
  }
  const std::string services = profile.value("services");
  if (services.empty() || add_section(*config, "services " + services, profile.services_))
    return profile;
  return fail(ErrorCode::malformed_request, "The profile " + profile.name_ +
                                                " needs the section [services " + services +
                                                "], but there is none in its config file.");
}

std::string AwsProfile::value(const std::string& key) const {
  const std::string for_s3 = value_among(values_, "s3." + key);
  return for_s3.empty() ? value_among(values_, key) : for_s3;
}

std::string AwsProfile::endpoint(const std::string& service) const {
  std::string url = value_among(services_, service + ".endpoint_url");
  if (url.empty()) url = value_among(values_, service + ".endpoint_url");
  if (url.empty() && service == "s3") url = value_among(values_, "s3api.endpoint_url");
  return url.empty() ? value_among(values_, "endpoint_url") : url;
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
