// Follows the history for one webhook and delivers its messages in order, on a thread of its own,
// so that a slow receiver holds up nothing else. It stores nothing. Thread-safe.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "config/history_options.hpp"
#include "core/coordinator/database.hpp"
#include "server/webhooks/webhook_connection.hpp"
#include "server/webhooks/webhook_messages.hpp"
#include "server/webhooks/webhook_notes.hpp"

namespace quorate {

struct DeliveryState {
  WebhookProgress progress;
  // Of the current series of failures. They are not saved, because they change with each attempt.
  std::uint64_t attempts = 0;
  std::string last_error = {};
};

class WebhookDelivery {
 public:
  // The notes had this webhook at `known_index`. `ask_to_save` is called on the delivery's thread
  // when the progress should be saved soon. The database and the options must outlive this.
  WebhookDelivery(Database& database, const HistoryOptions& options, Webhook webhook,
                  WebhookProgress progress, std::uint64_t known_index,
                  std::function<void()> ask_to_save);

  const Webhook& webhook() const { return webhook_; }
  DeliveryState state() const;
  // Breaks off the current attempt. Returns once nothing is sent any more. Not from two threads.
  void stop();

 private:
  void run();
  Result<HistoryPage> read(const HistoryQuery& query, std::uint64_t min_index);
  bool may_continue(const HistoryPage& page);
  void pass(const HistoryBlock& block, const HistorySettings& settings);
  bool deliver(const WebhookMessage& message);
  Result<ReceiverResponse> attempt(const WebhookMessage& message);
  void note_success(const std::optional<FeedPosition>& position);
  void fail_and_pause(const std::string& why, std::chrono::seconds retry_after = {});
  void give_up(const std::string& why);

  Database& database_;
  const HistoryOptions& options_;
  const Webhook webhook_;
  const std::string mark_;
  const std::function<void()> ask_to_save_;
  std::stop_source stop_;

  // Used only by the thread.
  WebhookConnection connection_;
  std::uint64_t known_index_;
  // Of the blocks passed since it last asked to save.
  std::uint64_t passed_bytes_ = 0;
  std::uint64_t delivered_ = 0;

  mutable std::mutex mutex_;
  // Guarded by mutex_.
  DeliveryState state_;

  std::jthread thread_;
};

}  // namespace quorate
