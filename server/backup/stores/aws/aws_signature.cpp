#include "server/backup/stores/aws/aws_signature.hpp"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>

#include "base/util/hex.hpp"

namespace quorate {
namespace {

using HashBuffer = std::array<unsigned char, EVP_MAX_MD_SIZE>;

std::string hash_of(std::string_view bytes, const EVP_MD* kind) {
  HashBuffer hash{};
  unsigned size = 0;
  EVP_Digest(bytes.data(), bytes.size(), hash.data(), &size, kind, nullptr);
  return {hash.begin(), hash.begin() + size};
}

std::string keyed_hash_of(std::string_view key, std::string_view text) {
  HashBuffer hash{};
  unsigned size = 0;
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
       reinterpret_cast<const unsigned char*>(text.data()), text.size(), hash.data(), &size);
  return {hash.begin(), hash.begin() + size};
}

// Returns a time such as 20260501T123000Z.
std::string signing_time(std::time_t now) {
  std::tm time{};
  ::gmtime_r(&now, &time);
  std::array<char, 32> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%SZ", &time)};
}

// Proxies drop a port that is the scheme's own, so it must not be signed.
std::string_view host_in(std::string_view origin) {
  const std::string_view usual_port = origin.starts_with("https:") ? ":443" : ":80";
  if (origin.ends_with(usual_port)) origin.remove_suffix(usual_port.size());
  return origin.substr(origin.find("://") + 3);
}

std::string sorted_query(std::string_view query) {
  std::vector<std::string_view> parameters;
  for (const auto each : std::views::split(query, '&')) parameters.emplace_back(each);
  std::ranges::sort(parameters, {},
                    [](std::string_view each) { return each.substr(0, each.find('=')); });
  std::string sorted;
  for (const std::string_view each : parameters) sorted.append(sorted.empty() ? "" : "&") += each;
  return sorted;
}

}  // namespace

std::string sha256_bytes(std::string_view bytes) {
  return hash_of(bytes, EVP_sha256());
}

std::string md5_bytes(std::string_view bytes) {
  return hash_of(bytes, EVP_md5());
}

std::vector<std::string> signed_headers(const S3Request& request, const AwsKeys& keys,
                                        const std::string& region, std::time_t now) {
  const std::string_view url = request.url;
  const std::size_t path_at = url.find('/', url.find("://") + 3);
  const std::size_t path_end = std::min(url.find('?'), url.size());
  const std::string time = signing_time(now);
  std::map<std::string, std::string_view> values{{"host", host_in(url.substr(0, path_at))},
                                                 {"x-amz-content-sha256", request.body_hash},
                                                 {"x-amz-date", time}};
  if (!keys.session.empty()) values["x-amz-security-token"] = keys.session;

  std::string canonical(request.method);
  canonical.append("\n").append(url.substr(path_at, path_end - path_at)).append("\n");
  canonical.append(sorted_query(url.substr(std::min(path_end + 1, url.size())))).append("\n");
  std::string names;
  std::vector<std::string> headers;
  for (const auto& [name, value] : values) {
    canonical.append(name).append(":").append(value).append("\n");
    names.append(names.empty() ? "" : ";").append(name);
    headers.emplace_back(name == "host" ? "Host" : name).append(": ").append(value);
  }
  canonical.append("\n").append(names).append("\n").append(request.body_hash);

  const std::string scope = time.substr(0, time.find('T')) + "/" + region + "/s3/aws4_request";
  std::string key = "AWS4" + keys.secret;
  for (const auto part : std::views::split(scope, '/'))
    key = keyed_hash_of(key, std::string_view(part));
  const std::string text =
      "AWS4-HMAC-SHA256\n" + time + "\n" + scope + "\n" + to_hex(sha256_bytes(canonical));
  headers.push_back("Authorization: AWS4-HMAC-SHA256 Credential=" + keys.id + "/" + scope +
                    ", SignedHeaders=" + names + ", Signature=" + to_hex(keyed_hash_of(key, text)));
  return headers;
}

}  // namespace quorate
