#include "server/backup/stores/aws/s3_errors.hpp"

#include <algorithm>
#include <initializer_list>

#include "server/backup/stores/aws/xml_texts.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMostRefusalBytes = 64UL * 1024;
constexpr std::size_t kMostQuotedBytes = 300;

bool is_among(std::string_view code, std::initializer_list<std::string_view> codes) {
  return std::ranges::find(codes, code) != codes.end();
}

// Makes the service's text fit into a line of the log.
std::string quotable(std::string text) {
  text.resize(std::min(text.size(), kMostQuotedBytes));
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c > '~'; }, ' ');
  return text;
}

bool has_expired(const AwsRefusal& refusal) {
  return is_among(refusal.code, {"ExpiredToken", "InvalidToken", "TokenRefreshRequired"});
}

// The second code is that of versitygw, which sends it with status 404.
bool has_unknown_key(const AwsRefusal& refusal) {
  return is_among(refusal.code, {"InvalidAccessKeyId", "XAdminUserNotFound"});
}

std::string advice_on(const AwsRefusal& refusal, const S3Address& address,
                      const std::string& source) {
  const std::string& code = refusal.code;
  const bool has_other_region = !refusal.region.empty() && refusal.region != address.region;
  if (has_other_region || refusal.status / 100 == 3 ||
      is_among(code, {"AuthorizationHeaderMalformed", "IllegalLocationConstraintException"})) {
    const std::string wrong =
        "The bucket " + address.bucket + " is not in the region " + address.region;
    if (has_other_region) return wrong + ". Set AWS_REGION to " + refusal.region + ". ";
    return wrong + (refusal.endpoint.empty() ? "" : ", but at " + refusal.endpoint) +
           ". Check AWS_REGION and AWS_ENDPOINT_URL_S3. ";
  }
  if (code == "NoSuchBucket") return "The bucket " + address.bucket + " does not exist. ";
  if (has_unknown_key(refusal)) return "The access key from " + source + " is unknown. ";
  if (code == "SignatureDoesNotMatch" && refusal.was_secret_accepted) {
    return "The service has accepted the secret key from " + source +
           " before. Either the key was replaced, or a proxy changes this request. ";
  }
  if (code == "SignatureDoesNotMatch") return "The secret key from " + source + " is wrong. ";
  if (has_expired(refusal)) return "The session token from " + source + " is no longer valid. ";
  if (code == "RequestTimeTooSkewed") return "This machine's clock differs from the service's. ";
  if (refusal.concerns_keys())
    return "The key from " + source + " lacks a permission on the bucket " + address.bucket + ". ";
  return "";
}

}  // namespace

bool AwsRefusal::is_transient() const {
  constexpr long kNotImplemented = 501;
  return (status / 100 == 5 && status != kNotImplemented) || status == 408 || status == 429 ||
         is_among(code,
                  {"RequestTimeout", "SlowDown", "Throttling", "OperationAborted", "IncompleteBody",
                   "BadDigest", "XAmzContentSHA256Mismatch", "IDPCommunicationError"});
}

bool AwsRefusal::concerns_keys() const {
  return status == 401 || status == 403 || has_expired(*this) || has_unknown_key(*this);
}

std::string AwsRefusal::text() const {
  return "answered with status " + std::to_string(status) +
         (code.empty() ? "" : " (" + code + ")") + (message.empty() ? "" : ": " + message) +
         (message.ends_with('.') ? "" : ".");
}

AwsRefusal read_refusal(const FetchedResponse& response) {
  const XmlTexts xml = XmlTexts::parse(std::string_view(response.body).substr(0, kMostRefusalBytes))
                           .value_or(XmlTexts());
  return {.status = response.status,
          .code = quotable(xml.first("Error/Code")),
          .message = quotable(xml.first("Error/Message")),
          .region = quotable(xml.first("Error/Region")),
          .endpoint = quotable(xml.first("Error/Endpoint"))};
}

Error unanswered(const std::string& url, const Error& why) {
  if (why.code != ErrorCode::identity_mismatch)
    return {.code = ErrorCode::node_unavailable, .message = url + ": " + why.message};
  return {.code = ErrorCode::io_error,
          .message = "The certificate of " + url + " is not trusted: " + why.message +
                     ". AWS_CA_BUNDLE names a private authority."};
}

Error explain_refusal(const AwsRefusal& refusal, const std::string& url, const S3Address& address,
                      const std::string& source) {
  if (refusal.status == 404 && is_among(refusal.code, {"", "NoSuchKey"}))
    return {.code = ErrorCode::not_found, .message = "There is no " + url + "."};
  return {.code = refusal.is_transient() ? ErrorCode::node_unavailable : ErrorCode::io_error,
          .message = advice_on(refusal, address, source) + url + " " + refusal.text()};
}

}  // namespace quorate
