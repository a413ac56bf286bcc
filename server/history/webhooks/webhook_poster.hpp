// Posts the messages of all webhooks at the same time, on one thread, over connections that stay
// open between them. Unlike fetch(), it takes a URL that is already parsed, ignores the response's
// body, and can be stopped at once. It follows no redirect and uses no proxy. Thread-safe.
#pragma once

#include <curl/curl.h>

#include <boost/asio/awaitable.hpp>
#include <thread>

#include "config/history_options.hpp"
#include "core/coordinator/database.hpp"
#include "server/history/feeds/outgoing_text.hpp"
#include "server/history/webhooks/webhook_target.hpp"

namespace quorate {

// In one database. Each has at most one request in progress.
inline constexpr std::size_t kMaxWebhooks = 64;

struct ReceiverResponse {
  long status = 0;
  // From the header Retry-After; 0 without one.
  std::chrono::seconds retry_after{0};
};

class WebhookPoster {
 public:
  // The options must outlive it, and it must outlive each post().
  explicit WebhookPoster(const HistoryOptions& options);

  // Each header is "Name: value". It is broken off by a wake() once `is_cancelled` is set. All
  // arguments must outlive the coroutine. Error: io_error.
  boost::asio::awaitable<Result<ReceiverResponse>> post(const WebhookTarget& target,
                                                        const std::vector<std::string>& headers,
                                                        const OutgoingText& body,
                                                        const std::atomic<bool>& is_cancelled);
  void wake() { curl_multi_wakeup(driver_.get()); }

 private:
  struct Transfer {
    const std::atomic<bool>* is_cancelled;
    Database::Callback<CURLcode> done;
  };

  boost::asio::awaitable<Result<CURLcode>> perform(CURL* handle,
                                                   const std::atomic<bool>& is_cancelled);
  void drive(const std::stop_token& stop);

  const HistoryOptions& options_;
  // Keeps the connections.
  const std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> driver_;
  std::mutex mutex_;
  // Guarded by mutex_. The thread has not seen these yet.
  std::map<CURL*, Transfer> waiting_;
  std::jthread thread_;
};

}  // namespace quorate
