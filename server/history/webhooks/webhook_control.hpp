// Gives the handlers of one database what they need of the WebhookDispatcher. Thread-safe.
#pragma once

#include "server/history/webhooks/webhook_dispatcher.hpp"

namespace quorate {

class WebhookControl {
 public:
  // The dispatcher and the directory must outlive its use. Without one, nothing is announced.
  WebhookControl(WebhookDispatcher& dispatcher, DatabaseDirectory* directory, DatabaseId database)
      : dispatcher_(dispatcher), directory_(directory), database_(database) {}

  // Tells every future leader to look for webhooks in this database. It must succeed before one is
  // stored, and is never taken back. Errors: those of DatabaseDirectory::change_catalog().
  boost::asio::awaitable<Result<void>> announce(Deadline deadline, std::string request_id);

  // For these, see WebhookDispatcher. The counts are those of the whole process.
  void wake() { dispatcher_.wake(database_); }
  std::optional<DeliveryState> state_of(const Webhook& webhook) const {
    return dispatcher_.state_of(database_, webhook);
  }
  WebhookCounts counts() const { return dispatcher_.counts(); }

 private:
  WebhookDispatcher& dispatcher_;
  DatabaseDirectory* const directory_;
  const DatabaseId database_;
};

}  // namespace quorate
