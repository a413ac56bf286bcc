#include "server/backup/stores/aws/aws_credentials.hpp"

#include <algorithm>

#include "base/util/unix_time.hpp"
#include "server/backup/stores/aws/temporary_keys.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kRenewAheadMs = 5L * 60'000;

Result<AwsKeys> keys_of_profile() {
  const Result<AwsProfile> profile = AwsProfile::read();
  if (!profile) return fail(profile);
  return AwsKeys{.id = profile->value("aws_access_key_id"),
                 .secret = profile->value("aws_secret_access_key"),
                 .session = profile->value("aws_session_token")};
}

// They become headers.
bool are_usable(const AwsKeys& keys) {
  return !keys.id.empty() && !keys.secret.empty() &&
         std::ranges::none_of(keys.id + keys.session, [](unsigned char c) { return c <= ' '; });
}

}  // namespace

Result<AwsCredentials> AwsCredentials::find(const AwsProfile& profile) {
  const auto from = [](const char* source, Result<Load> load) -> Result<AwsCredentials> {
    if (!load) return fail(load);
    return AwsCredentials(source, std::move(*load));
  };
  const AwsKeys given{.id = aws_variable("AWS_ACCESS_KEY_ID"),
                      .secret = aws_variable("AWS_SECRET_ACCESS_KEY"),
                      .session = aws_variable("AWS_SESSION_TOKEN")};
  if (!given.id.empty() && !given.secret.empty()) {
    return AwsCredentials("AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
                          [given](const auto&) { return AwsKeys(given); });
  }
  if (!given.id.empty() || !given.secret.empty()) {
    return fail(ErrorCode::malformed_request,
                "Backups to s3:// need both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, but only "
                "one is set.");
  }
  if (!profile.setting("AWS_WEB_IDENTITY_TOKEN_FILE", "web_identity_token_file").empty())
    return from("the web identity", web_identity_keys(profile));
  for (const std::string key :
       {"role_arn", "credential_process", "sso_session", "sso_start_url", "login_session"}) {
    if (profile.value(key).empty()) continue;
    return fail(
        ErrorCode::malformed_request,
        "The profile " + profile.name() + " uses " + key +
            ", which is not supported. `aws configure export-credentials` prints its keys.");
  }
  if (!profile.value("aws_access_key_id").empty())
    return AwsCredentials("the profile " + profile.name(),
                          [](const auto&) { return keys_of_profile(); });
  if (!aws_variable("AWS_CONTAINER_CREDENTIALS_FULL_URI").empty())
    return from("AWS_CONTAINER_CREDENTIALS_FULL_URI", container_keys());
  if (!aws_variable("AWS_EC2_METADATA_SERVICE_ENDPOINT").empty())
    return from("AWS_EC2_METADATA_SERVICE_ENDPOINT", instance_keys());
  return fail(
      ErrorCode::malformed_request,
      "Backups to s3:// need AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the "
      "environment, a profile in ~/.aws/credentials, or a role: AWS_WEB_IDENTITY_TOKEN_FILE, "
      "AWS_CONTAINER_CREDENTIALS_FULL_URI or AWS_EC2_METADATA_SERVICE_ENDPOINT.");
}

Result<AwsKeys> AwsCredentials::get(const std::atomic<bool>& is_cancelled) {
  const std::int64_t now_ms = unix_ms();
  if (keys_ && now_ms < renew_at_ms_) return *keys_;
  Result<AwsKeys> loaded = load_(is_cancelled);
  if (loaded && !are_usable(*loaded))
    loaded = fail(ErrorCode::io_error, "The access key or its secret is missing or malformed.");
  if (loaded) {
    keys_ = *loaded;
  } else if (!keys_ || keys_->expires_ms <= now_ms) {
    loaded.error().message = "No credentials from " + source_ + ": " + loaded.error().message;
    return loaded;
  }
  const std::int64_t left_ms = keys_->expires_ms - now_ms;
  renew_at_ms_ = now_ms + std::max(left_ms - kRenewAheadMs, left_ms / 2);
  return *keys_;
}

}  // namespace quorate
