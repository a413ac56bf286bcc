// Posts the messages of one webhook, over a connection that stays open between them. Unlike
// fetch(), it takes a URL that is already parsed, ignores the response's body, and can be stopped
// at once. It follows no redirect and uses no proxy. Blocks; not thread-safe.
#pragma once

#include <curl/curl.h>

#include <chrono>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "core/util/error.hpp"
#include "server/webhooks/webhook_target.hpp"

namespace quorate {

struct ReceiverResponse {
  long status = 0;
  // From the header Retry-After; 0 without one.
  std::chrono::seconds retry_after{0};
};

class WebhookConnection {
 public:
  // See HistoryOptions::webhook_authorities.
  WebhookConnection(std::chrono::milliseconds timeout, std::string authorities,
                    std::stop_token stop);

  // Each header is "Name: value". Errors: io_error, shutting_down.
  Result<ReceiverResponse> post(const WebhookTarget& target,
                                const std::vector<std::string>& headers, std::string_view body);

 private:
  struct Free {
    void operator()(CURLM* driver) const { curl_multi_cleanup(driver); }
  };

  CURLcode perform(CURL* transfer);

  const std::chrono::milliseconds timeout_;
  const std::string authorities_;
  const std::stop_token stop_;
  // Keeps the connection.
  const std::unique_ptr<CURLM, Free> driver_;
};

}  // namespace quorate
