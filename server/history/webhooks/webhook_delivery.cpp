#include "server/history/webhooks/webhook_delivery.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "base/util/backoff.hpp"
#include "base/util/error_reason.hpp"
#include "base/util/random_number.hpp"
#include "base/util/unix_time.hpp"
#include "base/util/version.hpp"
#include "server/api/handler_tools.hpp"
#include "server/history/feeds/change_hub.hpp"
#include "server/history/webhooks/webhook_signature.hpp"
#include "server/http/async_waiting.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

// Each read opens the database, so webhooks all but wait to be woken.
constexpr std::chrono::hours kNewsTime{24};
// The requests in progress of all databases but `main`. Each takes a descriptor.
constexpr std::size_t kMostSharedRequests = 256;
constexpr std::chrono::milliseconds kCrowdedPause{500};
// While the node cannot be read, or does not lead.
constexpr std::chrono::milliseconds kUnavailablePause{100};
// After writes that were of no interest, so that a webhook does not read after each of them. With
// a smaller history, too much of it could expire meanwhile.
constexpr std::chrono::milliseconds kUninterestedPause{20};
constexpr std::uint64_t kAmpleHistoryBytes = 64UL * 1024 * 1024;
// The position is saved early once this share of the history's size has been passed.
constexpr std::uint64_t kUnsavedShare = 4;
constexpr std::chrono::milliseconds kFirstRetryPause{500};
constexpr long kGone = 410;
constexpr long kContentTooLarge = 413;

std::chrono::milliseconds retry_pause(std::uint64_t attempts, std::chrono::seconds retry_after,
                                      std::chrono::milliseconds longest) {
  const Backoff<> backoff{.first = kFirstRetryPause, .longest = longest};
  const std::chrono::milliseconds full = backoff.after_failures(attempts);
  const std::chrono::milliseconds jitter(random_number() % (full.count() / 2 + 1));
  const auto asked = std::min(retry_after, std::chrono::ceil<std::chrono::seconds>(longest));
  return std::clamp<std::chrono::milliseconds>(asked, full - jitter, longest);
}

std::string too_large_text(const WebhookMessage& message) {
  return " The body has " + std::to_string(message.body.size()) +
         R"( bytes. Raise the receiver's limit, or PUT the webhook with a smaller "part_bytes".)";
}

std::string refusal_text(long status) {
  return "The receiver responded with status " + std::to_string(status) +
         (status / 100 == 3 ? ". Redirects are not followed." : ".");
}

}  // namespace

bool is_leading(const ClusterStatus& status) {
  return !status.leader.empty() && status.source == status.leader;
}

WebhookDelivery::WebhookDelivery(std::shared_ptr<DeliveryContext> context, Webhook webhook,
                                 WebhookProgress progress)
    : WebhookMessages(std::move(webhook), context->mark, context->database_name),
      context_(std::move(context)),
      is_stopped_(progress.is_stopped),
      signal_(std::make_shared<WakeSignal>(context_->shared.executor)),
      state_{.progress = std::move(progress)} {}

DeliveryState WebhookDelivery::state() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

void WebhookDelivery::stop() {
  is_stopped_ = true;
  WakeSignal::wake(signal_);
  context_->shared.poster.wake();
}

void WebhookDelivery::end_with_database() {
  is_database_deleted_ = true;
  stop();
}

std::string WebhookDelivery::label() const {
  const std::string& database = context_->database_name;
  return database.empty() ? webhook_.name : webhook_.name + " of the database " + database;
}

awaitable<void> WebhookDelivery::run(std::shared_ptr<WebhookDelivery> self,
                                     std::uint64_t known_index) {
  try {
    co_await self->follow(known_index);
    if (self->is_database_deleted_) co_await self->send_last_message();
  } catch (const std::exception& exception) {
    self->give_up("Unexpected server error: " + std::string(exception.what()));
  }
  self->message_ = {};
}

// A message that has failed is dropped and made again, so that it takes no memory in between.
awaitable<void> WebhookDelivery::follow(std::uint64_t known_index) {
  using Step = HistoryCursor::Step;
  ChangeHub& hub = context_->feeds->hub;
  // It watches all tables: see pass().
  Subscription subscription(
      hub, nullptr, {.interest = {.has_all_tables = true}, .signal = signal_, .is_client = false},
      known_index);
  const Interest interest{.has_all_tables = webhook_.tables.empty(), .tables = webhook_.tables};
  const WebhookProgress start = state().progress;
  HistoryCursor::Spot message_start{.next = {.index = start.position.entry},
                                    .position = start.position,
                                    .new_names = start.new_names};
  HistoryCursor cursor({.feeds = *context_->feeds,
                        .interest = interest,
                        .sink = *this,
                        .accepts = [this](const HistoryPage& head) { return accepts(head); },
                        .subscription = &subscription,
                        .goal = known_index},
                       message_start);
  SubscriberMemory::Charge charge(hub.pool().posting);
  for (bool has_delivered = false; !is_stopped_;) {
    if (std::chrono::steady_clock::now() < paused_until_) {
      co_await signal_->wait(paused_until_);
      continue;
    }
    if (message_.body.empty()) message_start = cursor.spot();
    const Result<Step> step = co_await cursor.read(deadline_after(kNewsTime));
    if (is_stopped_ || step == Step::stopped) co_return;
    if (cursor.is_damaged()) co_return give_up(step.error().message);
    // The dispatcher ends the webhooks of a deleted database.
    if (!step && !is_retryable(step.error().code) &&
        step.error().reason != ErrorReason::unknown_database)
      note_failure("The history cannot be read: " + step.error().message);
    if (!step) paused_until_ = std::max(paused_until_, deadline_after(kUnavailablePause));
    charge.set(message_.body.own.capacity());
    if (is_full()) {
      has_delivered = co_await deliver();
      const WebhookMessage sent = std::exchange(message_, {});
      charge.set(0);
      if (!has_delivered) cursor.return_to(message_start);
      if (!has_delivered || !sent.position)
        message_.parts_before = sent.parts_before + (has_delivered ? 1 : 0);
    }
    pass(cursor.spot());
    context_->has_progress = true;
    if (step != Step::caught_up) continue;
    note_success(std::nullopt);
    if (!std::exchange(has_delivered, false) && keep_bytes_ >= kAmpleHistoryBytes)
      co_await async_sleep(kUninterestedPause);
  }
}

// The notes are no older than the blocks, so nothing that is committed after a webhook was
// changed or deleted goes to its former URL.
bool WebhookDelivery::accepts(const HistoryPage& page) {
  keep_bytes_ = page.settings.keep_bytes;
  follow_stamp_notes(page.notes);
  const std::optional<Webhook> current = find_webhook(page.notes, webhook_.name);
  if (!current || current->revision != webhook_.revision) return false;
  const auto gap = find_webhook_gap(page, webhook_, state().progress.position);
  if (gap) give_up(gap->detail + R"( To continue, PUT the webhook with "after".)");
  return !gap;
}

// The position also moves past the blocks of other tables, or their expiry would look like a gap.
// It does not move past entries without blocks, or saving it would move it again.
void WebhookDelivery::pass(const HistoryCursor::Spot& spot) {
  std::unique_lock lock(mutex_);
  state_.progress.new_names = spot.new_names;
  FeedPosition& position = state_.progress.position;
  if (FeedPosition::after(spot.passed_index) < position) return;
  position = FeedPosition::after(spot.passed_index);
  lock.unlock();
  if (spot.passed_bytes <= saved_bytes_ + keep_bytes_ / kUnsavedShare) return;
  saved_bytes_ = spot.passed_bytes;
  context_->shared.ask_to_save(context_->feeds->access.id);
}

// Makes one attempt. Returns true if the receiver has accepted the message.
awaitable<bool> WebhookDelivery::deliver() {
  if (!is_leading(context_->feeds->access.cluster.known_status())) {
    paused_until_ = deadline_after(kUnavailablePause);
    co_return false;
  }
  const std::optional<SharedSlots::Slot> slot = take_request_slot();
  if (!slot) paused_until_ = deadline_after(kCrowdedPause);
  {
    const std::lock_guard lock(mutex_);
    state_.pending_since_us = message_.time_us;
  }
  if (!slot) co_return false;
  const Result<ReceiverResponse> response = co_await attempt(is_stopped_);
  if (response && response->status / 100 == 2) {
    ++context_->shared.delivered;
    note_success(message_.position);
    co_return true;
  }
  if (is_stopped_) co_return false;
  ++context_->shared.failed;
  if (!response) {
    note_failure(response.error().message);
  } else if (response->status == kContentTooLarge) {
    note_failure(refusal_text(kContentTooLarge) + too_large_text(message_), response->retry_after);
  } else if (response->status != kGone) {
    note_failure(refusal_text(response->status), response->retry_after);
  } else {
    give_up(refusal_text(kGone) + " To continue, PUT the webhook again.");
  }
  co_return false;
}

// Nothing can be stored any more, so there is no retry.
awaitable<void> WebhookDelivery::send_last_message() {
  spdlog::info("webhook {} has ended: the database has been deleted", label());
  const std::optional<SharedSlots::Slot> slot = take_request_slot();
  if (!slot) co_return;
  make_last_message();
  const Result<ReceiverResponse> response = co_await attempt(context_->shared.is_stopping);
  ++(response && response->status / 100 == 2 ? context_->shared.delivered
                                             : context_->shared.failed);
}

std::optional<SharedSlots::Slot> WebhookDelivery::take_request_slot() {
  const std::string& database = context_->database_name;
  if (database.empty()) return SharedSlots::Slot();
  SharedSlots::Slot slot = context_->shared.requests.take(database, kMostSharedRequests);
  return slot ? std::optional(std::move(slot)) : std::nullopt;
}

awaitable<Result<ReceiverResponse>> WebhookDelivery::attempt(
    const std::atomic<bool>& is_cancelled) {
  const FeedServices& feeds = *context_->feeds;
  const Result<WebhookTarget> target = allowed_target(webhook_.url, feeds.options.webhook_hosts);
  if (!target) co_return fail(target);
  const std::optional<std::string> key = webhook_key(webhook_.secret);
  if (!key) co_return fail(ErrorCode::corrupt, "The stored secret is malformed. Set a new one.");
  const std::int64_t now_s = unix_ms() / 1'000;
  std::vector<std::string> headers{
      "Content-Type: application/json", "User-Agent: quorate/" + std::string(kVersion),
      "webhook-id: " + message_.id, "webhook-timestamp: " + std::to_string(now_s),
      "webhook-signature: "};
  const auto sign = [&] {
    headers.back() += webhook_signature(*key, message_.id, now_s, message_.body);
  };
  co_await feeds.hub.lanes().run(message_.body.size(), sign);
  if (is_cancelled) co_return fail(server_is_stopping());
  co_return co_await context_->shared.poster.post(*target, headers, message_.body, is_cancelled);
}

void WebhookDelivery::note_success(const std::optional<FeedPosition>& position) {
  const std::lock_guard lock(mutex_);
  if (!state_.progress.error.empty()) spdlog::info("webhook {} delivers again", label());
  state_ = {.progress = {.position = position.value_or(state_.progress.position),
                         .revision = webhook_.revision,
                         .new_names = std::move(state_.progress.new_names)}};
}

void WebhookDelivery::note_failure(const std::string& why, std::chrono::seconds retry_after) {
  const std::lock_guard lock(mutex_);
  const std::uint64_t attempts = ++state_.attempts;
  state_.last_error = why;
  if (state_.progress.error.empty()) {
    state_.progress.error = why;
    state_.progress.failing_since_us = unix_ms() * 1'000;
  }
  if (attempts == 1) spdlog::warn("webhook {} has failed and is retried: {}", label(), why);
  const std::chrono::milliseconds longest = context_->feeds->options.webhook_longest_pause;
  paused_until_ = deadline_after(retry_pause(attempts, retry_after, longest));
}

void WebhookDelivery::give_up(const std::string& why) {
  spdlog::error("webhook {} has stopped: {}", label(), why);
  {
    const std::lock_guard lock(mutex_);
    state_.last_error = state_.progress.error = why;
    state_.progress.is_stopped = true;
    if (state_.progress.failing_since_us == 0) state_.progress.failing_since_us = unix_ms() * 1'000;
  }
  is_stopped_ = true;
  context_->has_progress = true;
  context_->shared.ask_to_save(context_->feeds->access.id);
}

}  // namespace quorate
