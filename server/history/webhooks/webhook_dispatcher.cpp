#include "server/history/webhooks/webhook_dispatcher.hpp"

#include <spdlog/spdlog.h>

#include <boost/asio/co_spawn.hpp>
#include <exception>
#include <utility>

#include "core/catalog/catalog.hpp"
#include "server/api/handler_tools.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kLookEvery{500};
// A scan copies the catalog.
constexpr std::chrono::milliseconds kScanEvery{900};
// A look opens its database, and a new leader has to look at all.
constexpr std::size_t kMostLooks = 16;

void log_webhook_exception(const std::exception_ptr& thrown) try {
  if (thrown) std::rethrow_exception(thrown);
} catch (const std::exception& exception) {
  spdlog::error("webhooks: {}", exception.what());
}

}  // namespace

WebhookDispatcher::WebhookDispatcher(const std::shared_ptr<const FeedServices>& main,
                                     DatabaseDirectory* directory, OpenFeeds open_feeds)
    : cluster_(main->access.cluster),
      directory_(directory),
      open_feeds_(std::move(open_feeds)),
      shared_{.executor = io_.get_executor(),
              .poster = WebhookPoster(main->options),
              .ask_to_save = [this](DatabaseId database) { wake(database); }} {
  add(main, {});
  boost::asio::co_spawn(shared_.executor, run(), log_webhook_exception);
  thread_ = std::jthread([this] { io_.run(); });
}

void WebhookDispatcher::wake(DatabaseId database) {
  boost::asio::post(io_, [this, database] { look_now(database); });
}

std::optional<DeliveryState> WebhookDispatcher::state_of(DatabaseId database,
                                                         const Webhook& webhook) const {
  const std::lock_guard lock(mutex_);
  const auto found = senders_.find(database);
  return found == senders_.end() ? std::nullopt : found->second->state_of(webhook);
}

WebhookCounts WebhookDispatcher::counts() const {
  WebhookCounts counts{.delivered = shared_.delivered, .failed = shared_.failed};
  const std::lock_guard lock(mutex_);
  for (const auto& [id, sender] : senders_) sender->count(counts);
  return counts;
}

void WebhookDispatcher::stop() {
  shared_.is_stopping = true;
  shared_.poster.wake();
  WakeSignal::wake(signal_);
  thread_ = {};
  due_.clear();
  const std::lock_guard lock(mutex_);
  senders_.clear();
}

boost::asio::awaitable<void> WebhookDispatcher::run() {
  while (true) {
    co_await signal_->wait(deadline_after(kLookEvery));
    if (shared_.is_stopping) break;
    check_term();
    if (term_ == 0) continue;
    scan_catalog();
    for (const auto& [id, sender] : senders_) {
      if (sender->needs_look()) enqueue(sender);
    }
  }
  for (const auto& [id, sender] : senders_)
    boost::asio::co_spawn(shared_.executor, WebhookSender::finish(sender), log_webhook_exception);
}

void WebhookDispatcher::check_term() {
  const ClusterStatus status = cluster_.known_status();
  const std::uint64_t term = is_leading(status) ? status.term : 0;
  if (std::exchange(term_, term) == term) return;
  scanned_changes_.reset();
  for (const auto& [id, sender] : senders_) sender->begin_term(term);
}

void WebhookDispatcher::scan_catalog() {
  if (directory_ == nullptr || std::chrono::steady_clock::now() < next_scan_) return;
  const std::uint64_t changes = directory_->catalog_changes();
  if (changes == scanned_changes_) return;
  const std::shared_ptr<const Catalog> catalog = directory_->known_catalog();
  if (!catalog) return;
  scanned_changes_ = changes;
  next_scan_ = deadline_after(kScanEvery);
  for (const auto& [id, record] : catalog->records()) {
    const DatabaseInfo& info = record.info;
    if (info.has_webhooks && !info.name.empty() && !senders_.contains(id))
      add(open_feeds_(info), info.name);
  }
  const std::lock_guard lock(mutex_);
  std::erase_if(senders_, [&catalog](const auto& each) {
    const auto& [id, sender] = each;
    if (id == kMainDatabase || catalog->find(id) != nullptr) return false;
    sender->end(catalog->was_dropped(id));
    return true;
  });
}

void WebhookDispatcher::add(std::shared_ptr<const FeedServices> feeds, const std::string& name) {
  const DatabaseId id = feeds->access.id;
  auto sender = std::make_shared<WebhookSender>(shared_, std::move(feeds), name);
  sender->begin_term(term_);
  const std::lock_guard lock(mutex_);
  senders_.emplace(id, std::move(sender));
}

void WebhookDispatcher::look_now(DatabaseId database) {
  if (shared_.is_stopping) return;
  check_term();
  if (term_ == 0) return;
  if (!senders_.contains(database)) {
    const std::optional<DatabaseInfo> info = directory_->known_database(database);
    if (!info || !info->has_webhooks) return;
    add(open_feeds_(*info), info->name);
  }
  const std::shared_ptr<WebhookSender>& sender = senders_.at(database);
  sender->is_woken = true;
  enqueue(sender);
}

void WebhookDispatcher::enqueue(const std::shared_ptr<WebhookSender>& sender) {
  if (std::exchange(sender->has_turn, true)) return;
  due_.push_back(sender);
  start_looks();
}

void WebhookDispatcher::start_looks() {
  while (looks_ < kMostLooks && !due_.empty() && !shared_.is_stopping) {
    const std::shared_ptr<WebhookSender> sender = std::move(due_.front());
    due_.pop_front();
    start_look(sender);
  }
}

void WebhookDispatcher::start_look(const std::shared_ptr<WebhookSender>& sender) {
  ++looks_;
  const auto done = [this, sender](const std::exception_ptr& thrown) {
    log_webhook_exception(thrown);
    --looks_;
    sender->has_turn = false;
    if (sender->is_woken && !shared_.is_stopping) enqueue(sender);
    start_looks();
  };
  // Posted, because a look that has nothing to wait for would start the next one within itself.
  boost::asio::post(
      io_, [this, sender, done] { boost::asio::co_spawn(shared_.executor, sender->look(), done); });
}

}  // namespace quorate
