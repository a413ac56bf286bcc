#include "server/webhooks/webhook_sender.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <exception>
#include <set>
#include <utility>

#include "core/history/history_commands.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/services.hpp"
#include "server/webhooks/blocking_calls.hpp"
#include "server/webhooks/webhook_handlers.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kLookEvery{500};
constexpr std::chrono::seconds kSaveEvery{1};
constexpr std::chrono::seconds kNotesTime{5};
constexpr std::chrono::seconds kLastSaveTime{1};

}  // namespace

WebhookSender::WebhookSender(Database& database, const HistoryOptions& options)
    : database_(database),
      options_(options),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

void WebhookSender::wake() {
  const std::lock_guard lock(mutex_);
  is_woken_ = true;
  woken_.notify_one();
}

std::optional<DeliveryState> WebhookSender::state_of(const Webhook& webhook) const {
  const std::lock_guard lock(mutex_);
  const auto found = deliveries_.find(webhook.name);
  if (found == deliveries_.end() || found->second->webhook().revision != webhook.revision)
    return std::nullopt;
  return found->second->state();
}

void WebhookSender::stop() {
  thread_ = {};
}

void WebhookSender::run(const std::stop_token& stop) {
  while (true) {
    std::unique_lock lock(mutex_);
    woken_.wait_for(lock, stop, kLookEvery, [this] { return is_woken_; });
    if (stop.stop_requested()) break;
    const bool is_woken = std::exchange(is_woken_, false);
    lock.unlock();
    try {
      look(is_woken, stop);
    } catch (const std::exception& exception) {
      spdlog::error("webhooks: {}", exception.what());
    }
  }
  for (const auto& [name, delivery] : deliveries_) delivery->stop();
  if (!deliveries_.empty()) save(deadline_after(kLastSaveTime), {});
  replace_deliveries({});
}

void WebhookSender::look(bool is_woken, const std::stop_token& stop) {
  const ClusterStatus status = database_.known_status();
  // In between two terms of this process, another leader may have come further.
  if (!is_leading(status) || status.term != notes_term_) {
    for (const auto& [name, delivery] : deliveries_) retire(*delivery);
    replace_deliveries({});
    notes_term_ = 0;
  }
  if (!is_leading(status) || !read_notes(status, stop)) return;
  follow_notes();
  if (is_woken || std::chrono::steady_clock::now() >= next_save_)
    save(deadline_after(kNotesTime), stop);
}

bool WebhookSender::read_notes(const ClusterStatus& status, const std::stop_token& stop) {
  const bool is_new_term = status.term != notes_term_;
  const std::uint64_t applied = database_.applied_index();
  if (!is_new_term && applied == notes_index_) return true;
  Result<HistoryPage> page = read_history_blocking(
      database_, {.wants_notes = true},
      {.consistency = is_new_term ? ReadConsistency::linearizable : ReadConsistency::local,
       .min_index = applied,
       .deadline = deadline_after(kNotesTime)},
      stop);
  if (!page) return false;
  notes_ = std::move(page->notes);
  notes_index_ = page->through;
  notes_term_ = status.term;
  return true;
}

void WebhookSender::follow_notes() {
  for (const auto& [name, delivery] : deliveries_) {
    const std::optional<Webhook> current = find_webhook(notes_, name);
    if (!current || current->revision != delivery->webhook().revision) retire(*delivery);
  }
  Deliveries wanted;
  for (const Webhook& webhook : webhooks_in(notes_)) {
    if (state_of(webhook)) {
      wanted[webhook.name] = deliveries_.at(webhook.name);
      continue;
    }
    WebhookProgress progress = progress_in(notes_, webhook);
    if (const auto reached = reached_.find(progress_key(webhook)); reached != reached_.end())
      progress.position = std::max(progress.position, reached->second);
    wanted[webhook.name] = std::make_shared<WebhookDelivery>(
        database_, options_, webhook, std::move(progress), notes_index_, [this] { wake(); });
  }
  reached_.clear();
  replace_deliveries(std::move(wanted));
}

void WebhookSender::retire(WebhookDelivery& delivery) {
  delivery.stop();
  reached_[progress_key(delivery.webhook())] = delivery.state().progress.position;
}

// The former ones end after the lock is released, because their threads may call wake().
void WebhookSender::replace_deliveries(Deliveries deliveries) {
  const std::lock_guard lock(mutex_);
  deliveries_.swap(deliveries);
}

// Compares with the notes, not with what it wrote last. That repeats a write that was lost, and
// repairs a late one of an earlier leader.
void WebhookSender::save(Deadline deadline, const std::stop_token& stop) {
  std::optional<Transaction> changes;
  const auto add = [&changes](const std::string& key, std::optional<std::string> value) {
    Transaction command = note_command(key, std::move(value));
    if (changes) return changes->statements.push_back(std::move(command.statements.front()));
    changes = std::move(command);
  };
  std::set<std::string> used;
  for (const auto& [name, delivery] : deliveries_) {
    const Webhook& webhook = delivery->webhook();
    const std::string note = to_note(delivery->state().progress);
    if (note != to_note(progress_in(notes_, webhook))) add(progress_key(webhook), note);
    used.insert(progress_key(webhook));
  }
  for (const auto& [key, note] : notes_) {
    if (is_progress_key(key) && !used.contains(key)) add(key, std::nullopt);
  }
  if (!changes) return;
  const Result<WriteReceipt> saved = write_blocking(database_, std::move(*changes), deadline, stop);
  if (!saved) spdlog::debug("webhooks: cannot save their positions: {}", saved.error().message);
  next_save_ = deadline_after(kSaveEvery);
}

std::shared_ptr<WebhookSender> start_webhooks(const Services& services) {
  if (!check_history_engine(services)) return nullptr;
  return std::make_shared<WebhookSender>(services.database, services.history);
}

void stop_webhooks(const Services& services) {
  if (services.webhooks) services.webhooks->stop();
}

}  // namespace quorate
