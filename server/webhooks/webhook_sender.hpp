// Runs a WebhookDelivery for each webhook while a node of this process leads, and saves their
// progress through the log, where the next leader finds it. It looks at the notes on a timer, not
// after each write, so writes cost the same without webhooks. Thread-safe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "server/webhooks/webhook_delivery.hpp"

namespace quorate {

class WebhookSender {
 public:
  // Both must outlive it.
  WebhookSender(Database& database, const HistoryOptions& options);

  // Has it read the notes and save all progress now. Does not block.
  void wake();
  // Returns nullopt unless this process sends this revision of the webhook.
  std::optional<DeliveryState> state_of(const Webhook& webhook) const;
  // Ends all deliveries and tries briefly to save their progress. Not from two threads.
  void stop();

 private:
  using Deliveries = std::map<std::string, std::shared_ptr<WebhookDelivery>>;

  void run(const std::stop_token& stop);
  void look(bool is_woken, const std::stop_token& stop);
  bool read_notes(const ClusterStatus& status, const std::stop_token& stop);
  void follow_notes();
  void retire(WebhookDelivery& delivery);
  void replace_deliveries(Deliveries deliveries);
  void save(Deadline deadline, const std::stop_token& stop);

  Database& database_;
  const HistoryOptions& options_;

  // Used only by the thread. The notes are as of this index, and were read in this term.
  HistoryNotes notes_;
  std::uint64_t notes_index_ = 0;
  std::uint64_t notes_term_ = 0;
  Deadline next_save_;
  // How far earlier deliveries of this process have come, by progress_key(). That may be further
  // than what is saved.
  std::map<std::string, FeedPosition> reached_;

  mutable std::mutex mutex_;
  std::condition_variable_any woken_;
  // Guarded by mutex_.
  bool is_woken_ = false;
  // By name. Only the thread changes it, and holds mutex_ then.
  Deliveries deliveries_;

  std::jthread thread_;
};

}  // namespace quorate
