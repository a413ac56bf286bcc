// Runs the webhooks of all databases while a node of this process leads. It has a WebhookSender for
// `main`, and for each database that the catalog marks with has_webhooks, whether or not a client
// uses it. It looks at their indexes on a timer, not after each write, so writes cost the same
// without webhooks. One thread runs all senders and deliveries. Thread-safe.
#pragma once

#include <boost/asio/io_context.hpp>
#include <deque>
#include <functional>
#include <map>
#include <thread>

#include "core/coordinator/database_directory.hpp"
#include "server/history/webhooks/webhook_sender.hpp"

namespace quorate {

class WebhookDispatcher {
 public:
  using OpenFeeds = std::function<std::shared_ptr<const FeedServices>(const DatabaseInfo&)>;

  // The directory, which may be null, must last until stop(). `open_feeds` is for databases other
  // than `main`.
  WebhookDispatcher(const std::shared_ptr<const FeedServices>& main, DatabaseDirectory* directory,
                    OpenFeeds open_feeds);
  ~WebhookDispatcher() { stop(); }

  // Has the database's notes read and its progress saved now. Does not block.
  void wake(DatabaseId database);
  // Returns nullopt unless this process sends this revision of the webhook.
  std::optional<DeliveryState> state_of(DatabaseId database, const Webhook& webhook) const;
  WebhookCounts counts() const;
  // Ends all deliveries and tries briefly to save their progress. Not from two threads.
  void stop();

 private:
  boost::asio::awaitable<void> run();
  void check_term();
  void scan_catalog();
  void add(std::shared_ptr<const FeedServices> feeds, const std::string& name);
  void look_now(DatabaseId database);
  void enqueue(const std::shared_ptr<WebhookSender>& sender);
  void start_looks();
  void start_look(const std::shared_ptr<WebhookSender>& sender);

  boost::asio::io_context io_{1};
  const Cluster& cluster_;
  DatabaseDirectory* const directory_;
  const OpenFeeds open_feeds_;
  SharedDelivery shared_;
  const std::shared_ptr<WakeSignal> signal_ = std::make_shared<WakeSignal>(shared_.executor);

  // Used only by the thread. The term in which this process leads, or 0.
  std::uint64_t term_ = 0;
  // DatabaseDirectory::catalog_changes() before the last scan in this term.
  std::optional<std::uint64_t> scanned_changes_;
  Deadline next_scan_;
  // Senders that wait for their look, each at most once, and the number of looks in progress.
  std::deque<std::shared_ptr<WebhookSender>> due_;
  std::size_t looks_ = 0;

  mutable std::mutex mutex_;
  // Only the thread changes it, and holds mutex_ then.
  std::map<DatabaseId, std::shared_ptr<WebhookSender>> senders_;

  std::jthread thread_;
};

}  // namespace quorate
