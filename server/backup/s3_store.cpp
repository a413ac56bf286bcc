#include "server/backup/s3_store.hpp"

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <cstdlib>

namespace quorate {
namespace {

constexpr std::chrono::seconds kTime{300};
constexpr std::chrono::seconds kSilence{20};
constexpr std::size_t kMostObjectBytes = 1024UL * 1024 * 1024;

std::string variable(const char* name, const std::string& otherwise = {}) {
  const char* const value = std::getenv(name);
  return value == nullptr ? otherwise : value;
}

std::string encoded(const std::string& text) {
  return boost::urls::encode(text, boost::urls::unreserved_chars);
}

std::string encoded_path(const std::string& name) {
  return boost::urls::encode(name, boost::urls::unreserved_chars + '/');
}

// Returns what is in the next element of this name, from `at` on, and moves `at` behind it. Names
// of backups need no escaping, so a parser for XML would find the same.
std::optional<std::string> next_element(const std::string& xml, const std::string& name,
                                        std::size_t& at) {
  const std::string open = "<" + name + ">";
  const std::size_t begin = xml.find(open, at);
  if (begin == std::string::npos) return std::nullopt;
  const std::size_t end = xml.find("</" + name + ">", begin);
  if (end == std::string::npos) return std::nullopt;
  at = end;
  return xml.substr(begin + open.size(), end - begin - open.size());
}

}  // namespace

Result<std::unique_ptr<BackupStore>> S3Store::open(const std::string& place) {
  std::unique_ptr<S3Store> store(new S3Store);
  store->login_ = {.key = variable("AWS_ACCESS_KEY_ID"),
                   .secret = variable("AWS_SECRET_ACCESS_KEY"),
                   .session = variable("AWS_SESSION_TOKEN"),
                   .region = variable("AWS_REGION", variable("AWS_DEFAULT_REGION", "us-east-1"))};
  if (store->login_.key.empty() || store->login_.secret.empty()) {
    return fail(ErrorCode::malformed_request,
                "Backups to s3:// need AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the "
                "environment.");
  }
  const std::size_t slash = place.find('/');
  const std::string bucket = place.substr(0, slash);
  if (bucket.empty())
    return fail(ErrorCode::malformed_request, "s3:// needs the name of a bucket.");
  if (slash != std::string::npos && slash + 1 < place.size()) {
    store->prefix_ = place.substr(slash + 1);
    if (!store->prefix_.ends_with('/')) store->prefix_ += '/';
  }
  std::string host = variable("AWS_ENDPOINT_URL_S3", variable("AWS_ENDPOINT_URL"));
  if (host.empty()) host = "https://s3." + store->login_.region + ".amazonaws.com";
  while (host.ends_with('/')) host.pop_back();
  store->url_ = host + "/" + bucket;
  return store;
}

Result<std::string> S3Store::send(const std::string& method, const std::string& name,
                                  const std::string& query, std::string_view body) {
  const std::string path = name.empty() ? "" : "/" + encoded_path(prefix_ + name);
  const auto response = fetch({.url = url_ + path + (query.empty() ? "" : "?" + query),
                               .method = method,
                               .body = std::string(body),
                               .uses_proxy = true,
                               .time = kTime,
                               .silence = kSilence,
                               .max_bytes = kMostObjectBytes,
                               .is_repeatable = true,
                               .is_cancelled = &is_cancelled,
                               .aws = &login_});
  if (!response) return fail(ErrorCode::io_error, url_ + ": " + response.error().message);
  if (response->status / 100 == 2) return std::move(response->body);
  if (response->status == 404) return fail(ErrorCode::not_found, "There is no " + url_ + path);
  std::size_t at = 0;
  const auto message = next_element(response->body, "Message", at);
  return fail(ErrorCode::io_error, url_ + path + " answered with status " +
                                       std::to_string(response->status) +
                                       (message ? ": " + *message : "."));
}

Result<void> S3Store::put(const std::string& name, std::string_view bytes) {
  const auto done = send("PUT", name, "", bytes);
  return done ? Result<void>() : fail(done);
}

Result<std::string> S3Store::get(const std::string& name) {
  return send("GET", name, "", "");
}

Result<std::vector<std::string>> S3Store::list(const std::string& prefix) {
  std::vector<std::string> names;
  std::optional<std::string> next = "";
  while (next) {
    const std::string from = next->empty() ? "" : "continuation-token=" + encoded(*next) + "&";
    const auto page = send("GET", "", from + "list-type=2&prefix=" + encoded(prefix_ + prefix), "");
    if (!page) return fail(page);
    std::size_t at = 0;
    while (const auto key = next_element(*page, "Key", at))
      names.push_back(key->substr(prefix_.size()));
    at = 0;
    next = next_element(*page, "NextContinuationToken", at);
  }
  return names;
}

Result<void> S3Store::remove(const std::string& name) {
  const auto done = send("DELETE", name, "", "");
  if (done || done.error().code == ErrorCode::not_found) return {};
  return fail(done);
}

}  // namespace quorate
