#include "server/history/webhooks/webhook_poster.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/http/system_ca_file.hpp"
#include "server/api/handler_tools.hpp"
#include "server/http/await_result.hpp"

namespace quorate {
namespace {

// libcurl shortens the wait to its own timers.
constexpr int kLongestPollMs = 60'000;
// Reading a short body keeps the connection usable. A longer one is not worth that.
constexpr std::size_t kMaxIgnoredBytes = 64UL * 1024;

std::size_t ignore_body(const char*, std::size_t, std::size_t size, std::size_t* ignored) {
  *ignored += size;
  return *ignored > kMaxIgnoredBytes ? 0 : size;
}

struct Upload {
  const OutgoingText& body;
  std::size_t offset = 0;
};

std::size_t read_upload(char* buffer, std::size_t, std::size_t size, Upload* upload) {
  const std::size_t copied = upload->body.piece_at(upload->offset).copy(buffer, size);
  upload->offset += copied;
  return copied;
}

// libcurl begins again if the receiver has closed a connection that was kept.
int seek_upload(Upload* upload, curl_off_t offset, int) {
  upload->offset = static_cast<std::size_t>(offset);
  return CURL_SEEKFUNC_OK;
}

}  // namespace

WebhookPoster::WebhookPoster(const HistoryOptions& options)
    : options_(options),
      driver_(curl_multi_init(), curl_multi_cleanup),
      thread_([this](const std::stop_token& stop) { drive(stop); }) {}

void WebhookPoster::drive(const std::stop_token& stop) {
  CURLM* const driver = driver_.get();
  curl_multi_setopt(driver, CURLMOPT_MAXCONNECTS, static_cast<long>(kMaxWebhooks));
  // Webhooks that shared a connection would wait for each other.
  curl_multi_setopt(driver, CURLMOPT_PIPELINING, CURLPIPE_NOTHING);
  const std::stop_callback woken(stop, [this] { wake(); });
  std::map<CURL*, Transfer> running;
  while (!stop.stop_requested()) {
    std::map<CURL*, CURLcode> ended;
    std::unique_lock lock(mutex_);
    for (const auto& [handle, transfer] : waiting_) {
      if (curl_multi_add_handle(driver, handle) != CURLM_OK) ended[handle] = CURLE_FAILED_INIT;
    }
    running.merge(waiting_);
    lock.unlock();
    int count = 0;
    curl_multi_perform(driver, &count);
    while (const CURLMsg* const done = curl_multi_info_read(driver, &count))
      ended[done->easy_handle] = done->data.result;
    for (const auto& [handle, transfer] : running) {
      if (*transfer.is_cancelled) ended.emplace(handle, CURLE_ABORTED_BY_CALLBACK);
    }
    for (const auto& [handle, code] : ended) {
      curl_multi_remove_handle(driver, handle);
      running.extract(handle).mapped().done(code);
    }
    curl_multi_poll(driver, nullptr, 0, kLongestPollMs, nullptr);
  }
}

// The transfer uses the caller's memory, so the caller must not give up. libcurl has the timeout.
boost::asio::awaitable<Result<CURLcode>> WebhookPoster::perform(
    CURL* handle, const std::atomic<bool>& is_cancelled) {
  auto start = [this, handle, &is_cancelled](Database::Callback<CURLcode> done) {
    const std::lock_guard lock(mutex_);
    waiting_.emplace(handle, Transfer{.is_cancelled = &is_cancelled, .done = std::move(done)});
    wake();
  };
  return await_result<CURLcode>(deadline_after(std::chrono::years(1)), start);
}

boost::asio::awaitable<Result<ReceiverResponse>> WebhookPoster::post(
    const WebhookTarget& target, const std::vector<std::string>& headers, const OutgoingText& body,
    const std::atomic<bool>& is_cancelled) {
  // Without this, libcurl would ask before it sends a large body.
  const std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> list(
      curl_slist_append(nullptr, "Expect:"), curl_slist_free_all);
  for (const std::string& header : headers) curl_slist_append(list.get(), header.c_str());
  std::array<char, CURL_ERROR_SIZE> why{};
  std::size_t ignored = 0;
  Upload upload{.body = body};
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> transfer(curl_easy_init(),
                                                                     curl_easy_cleanup);
  const auto set = [&transfer](CURLoption option, auto value) {
    curl_easy_setopt(transfer.get(), option, value);
  };
  set(CURLOPT_CURLU, target.get());
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_NOPROXY, "*");
  // The system's directory of certificates still counts.
  if (!options_.webhook_authorities.empty()) {
    set(CURLOPT_CAINFO, options_.webhook_authorities.c_str());
  } else if (const char* const file = system_ca_file()) {
    set(CURLOPT_CAINFO, file);
  }
  set(CURLOPT_HTTPHEADER, list.get());
  set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
  set(CURLOPT_POST, 1L);
  set(CURLOPT_READFUNCTION, read_upload);
  set(CURLOPT_READDATA, &upload);
  set(CURLOPT_SEEKFUNCTION, seek_upload);
  set(CURLOPT_SEEKDATA, &upload);
  set(CURLOPT_TIMEOUT_MS, static_cast<long>(options_.webhook_timeout.count()));
  set(CURLOPT_NOSIGNAL, 1L);
  // Else a transfer that is given up would wait for a name server that hangs.
  set(CURLOPT_QUICK_EXIT, 1L);
  set(CURLOPT_ERRORBUFFER, why.data());
  set(CURLOPT_WRITEFUNCTION, ignore_body);
  set(CURLOPT_WRITEDATA, &ignored);
  const Result<CURLcode> code = co_await perform(transfer.get(), is_cancelled);
  if (!code) co_return fail(code);
  ReceiverResponse response;
  curl_easy_getinfo(transfer.get(), CURLINFO_RESPONSE_CODE, &response.status);
  curl_off_t sent = 0;
  curl_easy_getinfo(transfer.get(), CURLINFO_SIZE_UPLOAD_T, &sent);
  // The status is the verdict, whatever happens to the rest of the response. But a receiver cannot
  // have accepted what was not sent.
  const bool has_verdict =
      response.status >= 300 || (response.status >= 200 && std::cmp_equal(sent, body.size()));
  if (*code != CURLE_OK && !has_verdict)
    co_return fail(ErrorCode::io_error,
                   why.front() == '\0' ? curl_easy_strerror(*code) : why.data());
  curl_off_t retry_after_s = 0;
  curl_easy_getinfo(transfer.get(), CURLINFO_RETRY_AFTER, &retry_after_s);
  response.retry_after = std::chrono::seconds(std::max<curl_off_t>(retry_after_s, 0));
  co_return response;
}

}  // namespace quorate
