#include "server/webhooks/webhook_connection.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace quorate {
namespace {

// libcurl shortens the wait to its own timers.
constexpr int kLongestPollMs = 1'000;
// Reading a short body keeps the connection usable. A longer one is not worth that.
constexpr std::size_t kMaxIgnoredBytes = 64UL * 1024;

std::size_t ignore_body(const char*, std::size_t, std::size_t size, std::size_t* ignored) {
  *ignored += size;
  return *ignored > kMaxIgnoredBytes ? 0 : size;
}

}  // namespace

WebhookConnection::WebhookConnection(std::chrono::milliseconds timeout, std::string authorities,
                                     std::stop_token stop)
    : timeout_(timeout),
      authorities_(std::move(authorities)),
      stop_(std::move(stop)),
      driver_(curl_multi_init()) {}

CURLcode WebhookConnection::perform(CURL* transfer) {
  CURLM* const driver = driver_.get();
  if (curl_multi_add_handle(driver, transfer) != CURLM_OK) return CURLE_FAILED_INIT;
  const std::stop_callback wake(stop_, [driver] { curl_multi_wakeup(driver); });
  int count = 0;
  while (!stop_.stop_requested() && curl_multi_perform(driver, &count) == CURLM_OK && count != 0)
    curl_multi_poll(driver, nullptr, 0, kLongestPollMs, nullptr);
  const CURLMsg* const done = curl_multi_info_read(driver, &count);
  const CURLcode code = done == nullptr ? CURLE_ABORTED_BY_CALLBACK : done->data.result;
  curl_multi_remove_handle(driver, transfer);
  return code;
}

Result<ReceiverResponse> WebhookConnection::post(const WebhookTarget& target,
                                                 const std::vector<std::string>& headers,
                                                 std::string_view body) {
  // Without this, libcurl would ask before it sends a large body.
  const std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> list(
      curl_slist_append(nullptr, "Expect:"), curl_slist_free_all);
  for (const std::string& header : headers) curl_slist_append(list.get(), header.c_str());
  std::array<char, CURL_ERROR_SIZE> why{};
  std::size_t ignored = 0;
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> transfer(curl_easy_init(),
                                                                     curl_easy_cleanup);
  const auto set = [&transfer](CURLoption option, auto value) {
    curl_easy_setopt(transfer.get(), option, value);
  };
  set(CURLOPT_CURLU, target.get());
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_NOPROXY, "*");
  // The system's directory of certificates still counts.
  if (!authorities_.empty()) set(CURLOPT_CAINFO, authorities_.c_str());
  set(CURLOPT_HTTPHEADER, list.get());
  set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
  set(CURLOPT_POSTFIELDS, body.data());
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(timeout_.count()));
  set(CURLOPT_NOSIGNAL, 1L);
  // Else a transfer that is given up would wait for a name server that hangs.
  set(CURLOPT_QUICK_EXIT, 1L);
  set(CURLOPT_ERRORBUFFER, why.data());
  set(CURLOPT_WRITEFUNCTION, ignore_body);
  set(CURLOPT_WRITEDATA, &ignored);
  const CURLcode code = perform(transfer.get());
  ReceiverResponse response;
  curl_easy_getinfo(transfer.get(), CURLINFO_RESPONSE_CODE, &response.status);
  curl_off_t sent = 0;
  curl_easy_getinfo(transfer.get(), CURLINFO_SIZE_UPLOAD_T, &sent);
  // The status is the verdict, whatever happens to the rest of the response. But a receiver cannot
  // have accepted what was not sent.
  const bool has_verdict =
      response.status >= 300 || (response.status >= 200 && std::cmp_equal(sent, body.size()));
  if (code != CURLE_OK && !has_verdict) {
    return fail(stop_.stop_requested() ? ErrorCode::shutting_down : ErrorCode::io_error,
                why.front() == '\0' ? curl_easy_strerror(code) : why.data());
  }
  curl_off_t retry_after_s = 0;
  curl_easy_getinfo(transfer.get(), CURLINFO_RETRY_AFTER, &retry_after_s);
  response.retry_after = std::chrono::seconds(std::max<curl_off_t>(retry_after_s, 0));
  return response;
}

}  // namespace quorate
