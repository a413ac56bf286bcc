#include "server/backup/stores/aws/s3_address.hpp"

#include <algorithm>
#include <boost/url/parse.hpp>

#include "base/util/ascii.hpp"
#include "server/cluster/file_access.hpp"

namespace quorate {
namespace {

// A key has at most 1,024 bytes, and the rest is for the names of the backup's files.
constexpr std::size_t kMostPrefixBytes = 700;

bool consists_of_names(std::string_view text, std::string_view others) {
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return is_letter_or_digit(c) || others.contains(c);
  });
}

std::string amazon_endpoint(const std::string& service, const std::string& region) {
  return "https://" + service + "." + region + ".amazonaws.com" +
         (region.starts_with("cn-") ? ".cn" : "");
}

Result<bool> has_bucket_in_host(const S3Address& address, const std::string& endpoint,
                                const AwsProfile& profile) {
  const std::string style = profile.setting("AWS_S3_ADDRESSING_STYLE", "addressing_style");
  if (style == "path" || style == "virtual") return style == "virtual";
  if (!style.empty() && style != "auto") {
    return fail(ErrorCode::malformed_request,
                "AWS_S3_ADDRESSING_STYLE must be auto, path or virtual, not " + style + ".");
  }
  // Amazon's certificates do not cover names with dots, and host names ignore case.
  return endpoint == amazon_endpoint("s3", address.region) &&
         consists_of_names(address.bucket, "-") && address.bucket == to_lower(address.bucket);
}

// With these, Amazon's tools use another host than the one that is configured.
Result<void> check_no_endpoint_switch(const AwsProfile& profile) {
  for (const auto& [variable, key] :
       {std::pair("AWS_USE_FIPS_ENDPOINT", "use_fips_endpoint"),
        std::pair("AWS_USE_DUALSTACK_ENDPOINT", "use_dualstack_endpoint"),
        std::pair("AWS_S3_USE_ACCELERATE_ENDPOINT", "use_accelerate_endpoint"),
        std::pair("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "ignore_configured_endpoint_urls")}) {
    if (!equal_ignoring_case(profile.setting(variable, key), "true")) continue;
    const std::string source =
        aws_variable(variable).empty() ? key + (" in the profile " + profile.name()) : variable;
    return fail(ErrorCode::malformed_request,
                source + " is not supported. Set " + variable +
                    "=false, and name the endpoint in AWS_ENDPOINT_URL_S3.");
  }
  return {};
}

}  // namespace

Result<std::string> find_aws_endpoint(const std::string& service, const AwsProfile& profile) {
  if (!consists_of_names(profile.region(), "-_"))
    return fail(ErrorCode::malformed_request, "AWS_REGION is no region: " + profile.region());
  if (auto plain = check_no_endpoint_switch(profile); !plain) return fail(plain);
  std::string variable = "AWS_ENDPOINT_URL_" + to_upper(service);
  if (aws_variable(variable.c_str()).empty()) variable = "AWS_ENDPOINT_URL";
  std::string endpoint = aws_variable(variable.c_str());
  if (endpoint.empty()) {
    variable = "endpoint_url of the profile " + profile.name();
    endpoint = profile.endpoint(service);
  }
  if (endpoint.empty()) return amazon_endpoint(service, profile.region());
  while (endpoint.ends_with('/')) endpoint.pop_back();
  // As with curl.
  if (!endpoint.contains("://")) endpoint = "http://" + endpoint;
  const auto url = boost::urls::parse_absolute_uri(endpoint);
  if (url && (url->scheme() == "http" || url->scheme() == "https") && !url->has_userinfo() &&
      !url->has_query() && !url->encoded_host().empty())
    return endpoint;
  return fail(ErrorCode::malformed_request,
              variable + " must be a URL like https://HOST:PORT, without a login or a query.");
}

Result<S3Address> find_s3_address(const std::string& place, const AwsProfile& profile) {
  const std::size_t slash = place.find('/');
  S3Address address{.bucket = place.substr(0, slash),
                    .prefix = slash == std::string::npos ? "" : place.substr(slash + 1),
                    .region = profile.region(),
                    .authorities = profile.setting("AWS_CA_BUNDLE", "ca_bundle")};
  if (!consists_of_names(address.bucket, "-._")) {
    return fail(ErrorCode::malformed_request,
                "s3:// needs the name of a bucket: letters, digits, hyphens and dots.");
  }
  if (!address.prefix.empty() && !address.prefix.ends_with('/')) address.prefix += '/';
  const std::string path = "/" + address.prefix;
  if (path.contains("/./") || path.contains("/../") || path.size() > kMostPrefixBytes) {
    return fail(ErrorCode::malformed_request,
                "The prefix after s3://" + address.bucket + " must be shorter than " +
                    std::to_string(kMostPrefixBytes) + " bytes, and have no part . or ..");
  }
  if (!address.authorities.empty()) {
    if (auto allowed = check_readable(address.authorities); !allowed)
      return fail(ErrorCode::io_error, "AWS_CA_BUNDLE: " + allowed.error().message);
  }
  Result<std::string> endpoint = find_aws_endpoint("s3", profile);
  if (!endpoint) return fail(endpoint);
  const Result<bool> is_in_host = has_bucket_in_host(address, *endpoint, profile);
  if (!is_in_host) return fail(is_in_host);
  address.url = *is_in_host ? endpoint->insert(endpoint->find("://") + 3, address.bucket + ".")
                            : *endpoint + "/" + address.bucket;
  return address;
}

}  // namespace quorate
