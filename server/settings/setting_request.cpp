#include "server/settings/setting_request.hpp"

#include <algorithm>

#include "config/setting_scopes.hpp"
#include "config/setting_values.hpp"
#include "server/http/outgoing_url.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxSettingValueBytes = 8UL * 1024;

std::unexpected<Error> bad_setting(std::string message) {
  return fail(ErrorCode::malformed_request, std::move(message));
}

bool has_login_in_url(std::string_view url) {
  const std::size_t scheme = url.find("://");
  return scheme != std::string_view::npos && url.substr(0, url.find('/', scheme + 3)).contains('@');
}

// With a forgotten unit, these would discard backups or keys at once.
bool is_retention_without_unit(const std::string& name, const std::string& value) {
  constexpr std::uint64_t kDayMs = 86'400'000;
  return (name == "backup-keep-ms" || name == "key-retention-ms") &&
         parse_number(value, 1, kDayMs - 1).has_value();
}

Result<void> check_setting_value(const Setting& setting, const std::string& value) {
  const std::string& name = setting.name;
  if (value.size() > kMaxSettingValueBytes)
    return bad_setting(name + " may have at most " + std::to_string(kMaxSettingValueBytes) +
                       " bytes.");
  if (std::ranges::any_of(value, [](unsigned char c) { return c < ' ' && c != '\n'; }))
    return bad_setting(name + " must not contain control characters.");
  if ((name == "backup-to" || name == "jwt-keys") && has_login_in_url(value))
    return bad_setting(name +
                       " must not contain a login, because the cluster's settings are backed up.");
  if (is_retention_without_unit(name, value))
    return bad_setting(
        name + " discards what is older, so less than a day requires a unit, such as 12h or " +
        value + "ms. For days, write 30d.");
  ServeConfig scratch;
  if (auto applied = apply_stored(setting, value, scratch); !applied)
    return bad_setting(std::move(applied.error()));
  if (name == "backup-to" && !value.starts_with('/') && !value.starts_with("s3://"))
    return bad_setting("backup-to must be an absolute path or s3://BUCKET/PREFIX, not \"" + value +
                       "\".");
  return {};
}

Result<SettingRequest> checked_secret_url(SettingRequest request, const SecretFiles& secrets) {
  if (request.content) return bad_setting("/content is only for a value that names a file.");
  const std::optional<SecretFiles::Found> known = secrets.find(request.value.value_or(""));
  const std::string url = known ? known->text : request.value.value_or("");
  if (auto parsed = parse_target(url); !parsed) return fail(parsed);
  request.value = SecretFiles::name_of(url);
  request.content = url;
  return request;
}

}  // namespace

Result<SettingRequest> checked_setting_request(SettingRequest request, const SecretFiles& secrets) {
  const std::string& name = request.setting->name;
  if (!is_of_cluster(name))
    return bad_setting(name + " is a setting of each node. Give it as --" + name +
                       ", or in the node's configuration file.");
  if (!request.value) return request;
  if (is_secret_url(name)) return checked_secret_url(std::move(request), secrets);
  if (auto valid = check_setting_value(*request.setting, *request.value); !valid)
    return fail(valid);
  const bool is_url =
      request.value->starts_with("https://") || request.value->starts_with("http://");
  if (!accepts_secret(name) || (name == "jwt-keys" && is_url)) {
    if (request.content) return bad_setting("/content is only for a value that names a file.");
    return request;
  }
  if (!request.content) {
    std::optional<SecretFiles::Found> known = secrets.find(*request.value);
    if (!known) return bad_setting(name + " names a file, so send its text as \"content\".");
    request.content = std::move(known->text);
  }
  if (request.content->empty() || request.content->size() > SecretFiles::kMaxBytes)
    return bad_setting("The file of " + name + " must have 1 to " +
                       std::to_string(SecretFiles::kMaxBytes) + " bytes.");
  request.value = SecretFiles::name_of(*request.content);
  return request;
}

}  // namespace quorate
