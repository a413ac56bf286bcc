// Runs a WebhookDelivery for each webhook of one database, and saves their progress through the
// log, where the next leader finds it. It reads the notes only after the database has moved, so a
// quiet database can close. Runs on the WebhookDispatcher's thread, except for state_of() and
// count().
#pragma once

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
  // `shared` must outlive it and its deliveries. The name is empty for `main`.
  WebhookSender(SharedDelivery& shared, std::shared_ptr<const FeedServices> feeds,
                std::string name);

  DatabaseId database() const { return context_->feeds->access.id; }
  // Returns nullopt unless this process sends this revision of the webhook.
  std::optional<DeliveryState> state_of(const Webhook& webhook) const;
  // Adds its webhooks, but not their attempts.
  void count(WebhookCounts& counts) const;

  // Stops all deliveries, because another leader may have come further. With a term of 0, this
  // process does not lead.
  void begin_term(std::uint64_t term);
  // Whether the notes may have changed, or progress may be unsaved. Cheap.
  bool needs_look() const;
  // Reads the notes, starts and stops deliveries, and saves. One at a time.
  boost::asio::awaitable<void> look();
  // Stops for good, because the catalog no longer has the database.
  void end(bool is_deleted);
  // Ends all deliveries and tries briefly to save their progress.
  static boost::asio::awaitable<void> finish(std::shared_ptr<WebhookSender> self);

  // The next look saves, however recent the last save is.
  bool is_woken = false;
  // For the dispatcher: a look is in progress, or waits to begin.
  bool has_turn = false;

 private:
  boost::asio::awaitable<bool> read_notes();
  void follow_notes(const std::vector<Webhook>& webhooks);
  boost::asio::awaitable<void> save(std::chrono::milliseconds time);

  const std::shared_ptr<DeliveryContext> context_;
  std::uint64_t term_ = 0;
  // The notes are as of this index, and were read in this term.
  HistoryNotes notes_;
  std::uint64_t notes_index_ = 0;
  std::uint64_t notes_term_ = 0;
  // Database::applied_index() before they were read. It is higher within a large batch.
  std::uint64_t applied_index_ = 0;
  Deadline next_save_;
  // How far earlier deliveries of this process have come, by progress_key(). That may be further
  // than what is saved.
  std::map<std::string, FeedPosition> reached_;

  mutable std::mutex mutex_;
  // By name. Only the dispatcher's thread changes it, and holds mutex_ then.
  std::map<std::string, std::shared_ptr<WebhookDelivery>> deliveries_;
};

}  // namespace quorate
