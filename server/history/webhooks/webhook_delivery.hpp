// Delivers the messages of one webhook in order. It is a coroutine, so a slow receiver holds up
// nothing else. It stores nothing. Runs on the dispatcher's thread, except for state().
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
struct SharedDelivery {
  boost::asio::any_io_executor executor;
  WebhookPoster poster;
  // Has the progress of this database saved soon.
  std::function<void(DatabaseId)> ask_to_save;
  // For the requests in progress of databases other than `main`.
  SharedSlots requests = {};
  std::atomic<bool> is_stopping = false;
  // Attempts, by their result.
  std::atomic<std::uint64_t> delivered = 0;
  std::atomic<std::uint64_t> failed = 0;
};

// What the deliveries of one database share.
struct DeliveryContext {
  SharedDelivery& shared;
  std::shared_ptr<const FeedServices> feeds;
  // Empty for `main`.
  std::string database_name;
  // See feed_mark(). Set before the first delivery.
  std::string mark = {};
  // The notes may lack some progress.
  bool has_progress = false;
};

// Whether a node of this process is the leader, as far as it knows.
bool is_leading(const ClusterStatus& status);

class WebhookDelivery final : private WebhookMessages {
 public:
  WebhookDelivery(std::shared_ptr<DeliveryContext> context, Webhook webhook,
                  WebhookProgress progress);

  // Delivers until it is stopped or gives up. The notes had this webhook at `known_index`.
  static boost::asio::awaitable<void> run(std::shared_ptr<WebhookDelivery> self,
                                          std::uint64_t known_index);
  // Breaks off the current attempt, and begins no other.
  void stop();
  // Stops, and makes one attempt to tell the receiver that the database has been deleted.
  void end_with_database();
  const Webhook& webhook() const { return webhook_; }
  DeliveryState state() const;

 private:
  boost::asio::awaitable<void> follow(std::uint64_t known_index);
  bool accepts(const HistoryPage& page);
  boost::asio::awaitable<bool> deliver();
  boost::asio::awaitable<void> send_last_message();
  boost::asio::awaitable<Result<ReceiverResponse>> attempt(const std::atomic<bool>& is_cancelled);
  // Returns nullopt if too many requests are in progress.
  std::optional<SharedSlots::Slot> take_request_slot();
  // For the log.
  std::string label() const;
  void pass(const HistoryCursor::Spot& spot);
  void note_success(const std::optional<FeedPosition>& position);
  void note_failure(const std::string& why, std::chrono::seconds retry_after = {});
  void give_up(const std::string& why);

  const std::shared_ptr<DeliveryContext> context_;
  bool is_database_deleted_ = false;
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
