// Posts events to notify-url, and pings ping-url. No error has more of a URL than its host.
//
// Threads: one, with its coroutines. It must outlive them.
#pragma once

#include "server/events/event_journal.hpp"
#include "server/history/webhooks/webhook_poster.hpp"

namespace quorate {

class EventSender {
 public:
  // The options must outlive it.
  explicit EventSender(const HistoryOptions& options) : options_(options) {}

  // Errors: io_error, also for a status other than 2xx; malformed_request, for the URL.
  boost::asio::awaitable<Result<void>> send(std::string url, ClusterEvent event);
  boost::asio::awaitable<Result<void>> ping(std::string url);
  // Breaks off all requests, also later ones.
  void cancel();

 private:
  boost::asio::awaitable<Result<void>> post(std::string url, std::vector<std::string> headers,
                                            std::string body);

  const HistoryOptions& options_;
  std::atomic<bool> is_cancelled_ = false;
  // It has a thread, which most clusters do not need.
  std::optional<WebhookPoster> poster_;
};

}  // namespace quorate
