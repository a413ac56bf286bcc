// Runs a WebhookDelivery for each webhook while a node of this process leads, and saves their
// progress through the log, where the next leader finds it. It looks at the notes on a timer, not
// after each write, so writes cost the same without webhooks. One thread runs all of that.
// Thread-safe.
#pragma once

#include <boost/asio/io_context.hpp>
#include <thread>

#include "server/history/feeds/feed_services.hpp"
#include "server/history/webhooks/webhook_delivery.hpp"

namespace quorate {

struct WebhookCounts {
  // The webhooks that this process sends, by their state.
  std::size_t delivering = 0;
  std::size_t retrying = 0;
  std::size_t stopped = 0;
  // Attempts, by their result.
  std::uint64_t delivered = 0;
  std::uint64_t failed = 0;
  // The age of the oldest change that is being sent or retried.
  std::int64_t delay_ms = 0;
};

class WebhookSender {
 public:
  // `feeds` must outlive it.
  explicit WebhookSender(const FeedServices& feeds);
  ~WebhookSender() { stop(); }

  // Has it read the notes and save all progress now. Does not block.
  void wake();
  // Returns nullopt unless this process sends this revision of the webhook.
  std::optional<DeliveryState> state_of(const Webhook& webhook) const;
  WebhookCounts counts() const;
  // Ends all deliveries and tries briefly to save their progress. Not from two threads.
  void stop();

 private:
  boost::asio::awaitable<void> run();
  boost::asio::awaitable<void> look();
  boost::asio::awaitable<bool> read_notes(std::uint64_t term);
  void follow_notes(const std::vector<Webhook>& webhooks);
  boost::asio::awaitable<void> save(std::chrono::milliseconds time);

  boost::asio::io_context io_{1};
  DeliveryContext context_;
  const std::shared_ptr<WakeSignal> signal_ = std::make_shared<WakeSignal>(context_.executor);
  std::atomic<bool> is_woken_ = false;
  std::atomic<bool> is_stopping_ = false;

  // Used only by the thread. The notes are as of this index, and were read in this term.
  HistoryNotes notes_;
  std::uint64_t notes_index_ = 0;
  std::uint64_t notes_term_ = 0;
  Deadline next_save_;
  // How far earlier deliveries of this process have come, by progress_key(). That may be further
  // than what is saved.
  std::map<std::string, FeedPosition> reached_;

  mutable std::mutex mutex_;
  // By name. Only the thread changes it, and holds mutex_ then.
  std::map<std::string, std::shared_ptr<WebhookDelivery>> deliveries_;

  std::jthread thread_;
};

}  // namespace quorate
