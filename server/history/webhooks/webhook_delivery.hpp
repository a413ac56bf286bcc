// Delivers the messages of one webhook in order. It is a coroutine, so a slow receiver holds up
// nothing else. It stores nothing. Runs on the sender's thread, except for state().
#pragma once

#include <atomic>
#include <mutex>

#include "server/history/feeds/feed_services.hpp"
#include "server/history/webhooks/webhook_messages.hpp"
#include "server/history/webhooks/webhook_poster.hpp"

namespace quorate {

struct DeliveryState {
  WebhookProgress progress;
  // Of the current series of failures. They are not saved, because they change with each attempt.
  std::uint64_t attempts = 0;
  std::string last_error = {};
  // The time of the change that is being sent or retried, as Unix time; 0 if there is none.
  std::int64_t pending_since_us = 0;
};

// What the deliveries of a process share.
struct DeliveryContext {
  const FeedServices& feeds;
  boost::asio::any_io_executor executor;
  WebhookPoster poster;
  // Has the progress saved soon.
  std::function<void()> ask_to_save;
  // Attempts, by their result.
  std::atomic<std::uint64_t> delivered = 0;
  std::atomic<std::uint64_t> failed = 0;
};

// Whether a node of this process is the leader, as far as it knows.
bool is_leading(const ClusterStatus& status);

class WebhookDelivery final : private WebhookMessages {
 public:
  // The context must outlive it.
  WebhookDelivery(DeliveryContext& context, Webhook webhook, WebhookProgress progress);

  // Delivers until it is stopped or gives up. The notes had this webhook at `known_index`.
  static boost::asio::awaitable<void> run(std::shared_ptr<WebhookDelivery> self,
                                          std::uint64_t known_index);
  // Breaks off the current attempt, and begins no other.
  void stop();
  const Webhook& webhook() const { return webhook_; }
  DeliveryState state() const;

 private:
  boost::asio::awaitable<void> follow(std::uint64_t known_index);
  bool accepts(const HistoryPage& page);
  boost::asio::awaitable<bool> deliver();
  boost::asio::awaitable<Result<ReceiverResponse>> attempt();
  void pass(const HistoryCursor::Spot& spot);
  void note_success(const std::optional<FeedPosition>& position);
  void note_failure(const std::string& why, std::chrono::seconds retry_after = {});
  void give_up(const std::string& why);

  DeliveryContext& context_;
  std::atomic<bool> is_stopped_ = false;
  const std::shared_ptr<WakeSignal> signal_;
  // It reads and sends nothing before then.
  Deadline paused_until_;
  std::uint64_t keep_bytes_ = 0;
  // The cursor's Spot::passed_bytes when it last asked to save.
  std::uint64_t saved_bytes_ = 0;

  mutable std::mutex mutex_;
  // Guarded by mutex_.
  DeliveryState state_;
};

}  // namespace quorate
