#include "server/backup/stores/aws/temporary_keys.hpp"

#include <boost/url/parse.hpp>
#include <nlohmann/json.hpp>

#include "base/http/http_fetch.hpp"
#include "base/text/text_file.hpp"
#include "base/util/percent_encoding.hpp"
#include "common/values/spelled_date.hpp"
#include "server/backup/stores/aws/s3_address.hpp"
#include "server/backup/stores/aws/s3_errors.hpp"
#include "server/backup/stores/aws/xml_texts.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kKeysTime{10};
constexpr std::size_t kMostKeysBytes = 64UL * 1024;

std::string first_line_of(const std::string& text) {
  return text.substr(0, text.find_first_of("\r\n"));
}

// The platform replaces the file before its token expires, so it is read each time.
Result<std::string> read_role_token(const std::string& path) {
  const Result<std::string> text = read_text_file(path, kMostKeysBytes);
  if (!text) return fail(ErrorCode::io_error, text.error().message);
  return first_line_of(*text);
}

Result<std::string> ask_for_keys(FetchRequest request, const std::atomic<bool>& is_cancelled) {
  request.time = kKeysTime;
  request.max_bytes = kMostKeysBytes;
  request.is_cancelled = &is_cancelled;
  Result<FetchedResponse> response = fetch(request);
  if (!response) return fail(unanswered(request.url, response.error()));
  if (response->status == 200) return std::move(response->body);
  const AwsRefusal refusal = read_refusal(*response);
  return fail(refusal.is_transient() ? ErrorCode::node_unavailable : ErrorCode::io_error,
              request.url + " " + refusal.text());
}

// `field` returns the response's value of this name.
Result<AwsKeys> keys_in(const std::function<std::string(const char*)>& field, const char* session) {
  const std::optional<std::int64_t> expires_us = unix_us_of(field("Expiration"));
  if (!expires_us) return fail(ErrorCode::io_error, "The response has no keys with an Expiration.");
  return AwsKeys{.id = field("AccessKeyId"),
                 .secret = field("SecretAccessKey"),
                 .session = field(session),
                 .expires_ms = *expires_us / 1'000};
}

Result<AwsKeys> keys_in_json(const Result<std::string>& body) {
  if (!body) return fail(body);
  const auto json = nlohmann::json::parse(*body, nullptr, false);
  const auto field = [&json](const char* name) {
    const auto found = json.find(name);
    return found != json.end() && found->is_string() ? found->get<std::string>() : "";
  };
  return keys_in(field, "Token");
}

// Without TLS, keys may come only from this machine or its own link.
Result<std::string> local_url_in(const char* variable) {
  std::string text = aws_variable(variable);
  const auto url = boost::urls::parse_absolute_uri(text);
  if (url && !url->has_userinfo()) {
    const std::string host = url->host_address();
    const bool is_number = url->host_type() != boost::urls::host_type::name;
    const bool is_local = is_number ? host.starts_with("127.") || host.starts_with("169.254.") ||
                                          host == "::1" || host.starts_with("fd00:ec2::")
                                    : host == "localhost";
    if (url->scheme() == "https" || (url->scheme() == "http" && is_local)) return text;
  }
  return fail(ErrorCode::malformed_request,
              std::string(variable) +
                  " must be a URL with https, or with http and a loopback or link-local address.");
}

}  // namespace

Result<AwsCredentials::Load> web_identity_keys(const AwsProfile& profile) {
  const std::string role = profile.setting("AWS_ROLE_ARN", "role_arn");
  if (role.empty())
    return fail(ErrorCode::malformed_request, "AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN.");
  const Result<std::string> endpoint = find_aws_endpoint("sts", profile);
  if (!endpoint) return fail(endpoint);
  const std::string session = profile.setting("AWS_ROLE_SESSION_NAME", "role_session_name");
  const FetchRequest start{
      .url = *endpoint + "/",
      .method = "POST",
      .body = "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn=" + url_encoded(role) +
              "&RoleSessionName=" + url_encoded(session.empty() ? "quorate" : session),
      .authorities = profile.setting("AWS_CA_BUNDLE", "ca_bundle"),
      .uses_proxy = true};
  const std::string file =
      profile.setting("AWS_WEB_IDENTITY_TOKEN_FILE", "web_identity_token_file");
  return [start, file](const std::atomic<bool>& is_cancelled) -> Result<AwsKeys> {
    const Result<std::string> token = read_role_token(file);
    if (!token) return fail(token);
    FetchRequest request = start;
    request.body += "&WebIdentityToken=" + url_encoded(*token);
    const Result<std::string> body = ask_for_keys(request, is_cancelled);
    if (!body) return fail(body);
    const XmlTexts xml = XmlTexts::parse(*body).value_or(XmlTexts());
    return keys_in([&xml](const char* name) { return xml.first(name); }, "SessionToken");
  };
}

Result<AwsCredentials::Load> container_keys() {
  const Result<std::string> url = local_url_in("AWS_CONTAINER_CREDENTIALS_FULL_URI");
  if (!url) return fail(url);
  return [url = *url](const std::atomic<bool>& is_cancelled) -> Result<AwsKeys> {
    const std::string file = aws_variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE");
    const Result<std::string> token =
        file.empty() ? first_line_of(aws_variable("AWS_CONTAINER_AUTHORIZATION_TOKEN"))
                     : read_role_token(file);
    if (!token) return fail(token);
    FetchRequest request{.url = url};
    if (!token->empty()) request.headers = {"Authorization: " + *token};
    return keys_in_json(ask_for_keys(request, is_cancelled));
  };
}

Result<AwsCredentials::Load> instance_keys() {
  Result<std::string> url = local_url_in("AWS_EC2_METADATA_SERVICE_ENDPOINT");
  if (!url) return fail(url);
  if (url->ends_with('/')) url->pop_back();
  return [url = *url](const std::atomic<bool>& is_cancelled) -> Result<AwsKeys> {
    const Result<std::string> token =
        ask_for_keys({.url = url + "/latest/api/token",
                      .method = "PUT",
                      .headers = {"X-aws-ec2-metadata-token-ttl-seconds: 60"}},
                     is_cancelled);
    if (!token) return fail(token);
    FetchRequest request{.url = url + "/latest/meta-data/iam/security-credentials/",
                         .headers = {"X-aws-ec2-metadata-token: " + first_line_of(*token)}};
    const Result<std::string> role = ask_for_keys(request, is_cancelled);
    if (!role) return fail(role);
    request.url += first_line_of(*role);
    return keys_in_json(ask_for_keys(request, is_cancelled));
  };
}

}  // namespace quorate
