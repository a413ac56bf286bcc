#include "server/backup/stores/s3_store.hpp"

#include <algorithm>
#include <charconv>
#include <set>

#include "base/json/base64.hpp"
#include "base/util/backoff.hpp"
#include "base/util/hex.hpp"
#include "base/util/percent_encoding.hpp"
#include "base/util/random_number.hpp"
#include "base/util/waiting.hpp"
#include "server/backup/stores/aws/aws_signature.hpp"
#include "server/backup/stores/aws/s3_errors.hpp"
#include "server/backup/stores/aws/xml_texts.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kTime{300};
constexpr std::chrono::seconds kSilence{20};
constexpr std::chrono::seconds kFirstSilence{10};
// No attempt begins later than this after the first.
constexpr std::chrono::seconds kAttemptsTime{120};
constexpr std::chrono::seconds kFirstAttemptsTime{15};
constexpr Backoff<> kS3Backoff{.first = std::chrono::milliseconds(100),
                               .longest = std::chrono::milliseconds(20'000)};
constexpr std::chrono::milliseconds kCancelTime{10};
constexpr int kUsualAttempts = 8;
constexpr int kMostAttempts = 30;
// The most that one PUT can store. Release 0.2 put a backlog of any size into one object.
constexpr std::size_t kMostObjectBytes = 5UL << 30;
constexpr std::size_t kMostPageBytes = 16UL * 1024 * 1024;
constexpr int kMostPageNames = 1'000;
constexpr int kMostPages = 10'000;

Result<int> count_setting(const AwsProfile& profile, const char* variable, const std::string& key,
                          int usual, int most) {
  const std::string text = profile.setting(variable, key);
  int count = usual;
  const char* const end = text.data() + text.size();
  if (std::from_chars(text.data(), end, count).ptr != end || count < 1)
    return fail(ErrorCode::malformed_request, std::string(variable) + " must be a number above 0.");
  return std::min(count, most);
}

// Adds the names below `prefix`, without it. Returns the token of the next page; "" after the last.
Result<std::string> read_listing(const std::string& body, const std::string& prefix,
                                 std::vector<std::string>& names) {
  const std::optional<XmlTexts> xml = XmlTexts::parse(body);
  const bool is_truncated = xml && xml->first("IsTruncated") == "true";
  // Amazon warns that even status 200 may come with invalid XML.
  if (!xml || !xml->has("ListBucketResult") ||
      (is_truncated && xml->first("NextContinuationToken").empty()))
    return fail(ErrorCode::node_unavailable, "The response is no complete listing of a bucket.");
  const bool is_encoded = xml->first("EncodingType") == "url";
  for (std::string key : xml->all("Contents/Key")) {
    if (is_encoded) {
      std::ranges::replace(key, '+', ' ');
      key = url_decoded(key).value_or(key);
    }
    if (key.starts_with(prefix)) names.push_back(key.substr(prefix.size()));
  }
  return is_truncated ? xml->first("NextContinuationToken") : "";
}

}  // namespace

Result<std::unique_ptr<BackupStore>> S3Store::open(const std::string& place) {
  const Result<AwsProfile> profile = AwsProfile::read();
  if (!profile) return fail(profile);
  Result<AwsCredentials> credentials = AwsCredentials::find(*profile);
  if (!credentials) return fail(credentials);
  Result<S3Address> address = find_s3_address(place, *profile);
  if (!address) return fail(address);
  const Result<int> attempts =
      count_setting(*profile, "AWS_MAX_ATTEMPTS", "max_attempts", kUsualAttempts, kMostAttempts);
  if (!attempts) return fail(attempts);
  const Result<int> page_names =
      count_setting(*profile, "AWS_S3_PAGE_SIZE", "page_size", kMostPageNames, kMostPageNames);
  if (!page_names) return fail(page_names);
  return std::make_unique<S3Store>(std::move(*address), std::move(*credentials),
                                   Limits{.attempts = *attempts, .page_names = *page_names});
}

std::string S3Store::url_of(const std::string& name) const {
  return address_.url + "/" + url_encoded_path(address_.prefix + name);
}

Result<void> S3Store::send(FetchRequest request, const TakeBody& take) {
  const std::string body_hash = to_hex(sha256_bytes(request.body));
  // Else curl would call the body a form.
  request.headers.emplace_back("Content-Type: application/octet-stream");
  request.authorities = address_.authorities;
  request.uses_proxy = true;
  request.time = kTime;
  request.is_repeatable = true;
  request.is_cancelled = &is_cancelled;
  const auto began = std::chrono::steady_clock::now();
  for (int attempt = 1;; ++attempt) {
    Result<std::string> body = send_once(request, body_hash);
    Result<void> done = !body ? fail(body) : take ? take(std::move(*body)) : Result<void>();
    if (done || done.error().code != ErrorCode::node_unavailable) return done;
    const auto spent = std::chrono::steady_clock::now() - began;
    if (attempt >= limits_.attempts ||
        spent > (has_responded_ ? kAttemptsTime : kFirstAttemptsTime) || !pause_after(attempt))
      return fail(ErrorCode::io_error, done.error().message);
  }
}

Result<std::string> S3Store::send_once(FetchRequest& request, const std::string& body_hash) {
  const Result<AwsKeys> keys = credentials_.get(is_cancelled);
  if (!keys) return fail(keys);
  request.silence = has_responded_ ? kSilence : kFirstSilence;
  const std::vector<std::string> unsigned_headers = request.headers;
  const S3Request sent{.method = request.method, .url = request.url, .body_hash = body_hash};
  for (std::string& header : signed_headers(sent, *keys, address_.region, std::time(nullptr)))
    request.headers.push_back(std::move(header));
  Result<FetchedResponse> response = fetch(request);
  request.headers = unsigned_headers;
  if (!response) return fail(unanswered(address_.url, response.error()));
  has_responded_ = true;
  if (response->status / 100 == 2) {
    accepted_secret_ = keys->secret;
    return std::move(response->body);
  }
  AwsRefusal refusal = read_refusal(*response);
  refusal.was_secret_accepted = keys->secret == accepted_secret_;
  Error error = explain_refusal(refusal, request.url.substr(0, request.url.find('?')), address_,
                                credentials_.source());
  if (refusal.concerns_keys()) {
    credentials_.renew();
    const Result<AwsKeys> renewed = credentials_.get(is_cancelled);
    // A role has new keys each time, which help only if the former ones have expired.
    if (renewed && (renewed->id != keys->id || renewed->session != keys->session) &&
        refusal.code != "AccessDenied")
      error.code = ErrorCode::node_unavailable;
  }
  return fail(std::move(error));
}

bool S3Store::pause_after(int attempt) const {
  const auto longest = kS3Backoff.after_failures(attempt);
  const auto share = static_cast<long>(random_number() % 501);
  const auto until = std::chrono::steady_clock::now() + longest * (500 + share) / 1'000;
  return !poll_until(until, kCancelTime, [this] { return is_cancelled.load(); });
}

Result<void> S3Store::put(const std::string& name, std::string_view bytes) {
  // A bucket with Object Lock requires it.
  std::string checksum = "Content-MD5: ";
  append_base64(checksum, md5_bytes(bytes));
  Result<void> done = send(
      {.url = url_of(name), .method = "PUT", .headers = {checksum}, .body = std::string(bytes)},
      {});
  if (!done) done.error().code = ErrorCode::io_error;
  return done;
}

Result<std::string> S3Store::get(const std::string& name) {
  std::string bytes;
  const auto take = [&bytes](std::string body) {
    bytes = std::move(body);
    return Result<void>();
  };
  if (auto done = send({.url = url_of(name), .max_bytes = kMostObjectBytes}, take); !done)
    return fail(done);
  return bytes;
}

Result<std::vector<std::string>> S3Store::list(const std::string& prefix) {
  std::vector<std::string> names;
  std::string token;
  const auto take = [&](const std::string& body) -> Result<void> {
    const Result<std::string> next = read_listing(body, address_.prefix, names);
    if (!next) return fail(next.error().code, address_.url + ": " + next.error().message);
    if (!token.empty() && *next == token)
      return fail(ErrorCode::io_error, address_.url + " lists the same page again and again.");
    token = *next;
    return {};
  };
  std::string start_after;
  std::set<std::string> skipped;
  const auto is_unwanted = [&prefix](const std::string& name) {
    return !prefix.starts_with(databases_directory_in(name));
  };
  for (int page = 0; page < kMostPages; ++page) {
    const std::string query =
        (token.empty() ? "" : "continuation-token=" + url_encoded(token) + "&") +
        "encoding-type=url&list-type=2&max-keys=" + std::to_string(limits_.page_names) +
        "&prefix=" + url_encoded(address_.prefix + prefix) +
        (start_after.empty() ? "" : "&start-after=" + url_encoded(address_.prefix + start_after));
    if (auto done = send({.url = address_.url + "/?" + query, .max_bytes = kMostPageBytes}, take);
        !done)
      return fail(ErrorCode::io_error, done.error().message);
    start_after.clear();
    // A service that ignores start-after begins again, so each directory is skipped only once.
    if (!token.empty() && !names.empty() && is_unwanted(names.back()) &&
        std::ranges::is_sorted(names)) {
      const std::string directory(databases_directory_in(names.back()));
      if (skipped.insert(directory).second) {
        // The tilde comes after every character of our names.
        start_after = directory + '~';
        token.clear();
        continue;
      }
    }
    if (!token.empty()) continue;
    std::erase_if(names, is_unwanted);
    // Not every service lists in order.
    std::ranges::sort(names);
    names.erase(std::ranges::unique(names).begin(), names.end());
    return names;
  }
  return fail(ErrorCode::io_error,
              address_.url + " has too many objects to list. Give the backup a prefix of its own.");
}

Result<void> S3Store::remove(const std::string& name) {
  Result<void> done = send({.url = url_of(name), .method = "DELETE"}, {});
  return done || done.error().code == ErrorCode::not_found ? Result<void>() : done;
}

}  // namespace quorate
