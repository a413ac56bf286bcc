#include "server/webhooks/webhook_delivery.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <exception>
#include <utility>

#include "core/util/random_number.hpp"
#include "core/util/unix_time.hpp"
#include "core/util/version.hpp"
#include "server/api/handler_tools.hpp"
#include "server/webhooks/blocking_calls.hpp"
#include "server/webhooks/webhook_signature.hpp"

namespace quorate {
namespace {

constexpr std::size_t kDeliveryPageBytes = 256UL * 1024;
constexpr std::chrono::seconds kNewsTime{10};
// While the node cannot be read, or does not lead.
constexpr std::chrono::milliseconds kUnavailablePause{100};
// After writes that were of no interest, so that a webhook does not read after each of them. With
// a smaller history, too much of it could expire meanwhile.
constexpr std::chrono::milliseconds kUninterestedPause{20};
constexpr std::uint64_t kAmpleHistoryBytes = 64UL * 1024 * 1024;
// The position is saved early once this share of the history's size has been passed.
constexpr std::uint64_t kUnsavedShare = 4;
constexpr std::chrono::milliseconds kFirstRetryPause{500};
constexpr std::uint64_t kMostDoublings = 30;
constexpr long kGone = 410;
constexpr long kContentTooLarge = 413;

std::chrono::milliseconds retry_pause(std::uint64_t attempts, std::chrono::seconds retry_after,
                                      std::chrono::milliseconds longest) {
  const std::int64_t factor = std::int64_t{1} << std::min(attempts - 1, kMostDoublings);
  const std::chrono::milliseconds full = std::min(kFirstRetryPause * factor, longest);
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

WebhookDelivery::WebhookDelivery(Database& database, const HistoryOptions& options, Webhook webhook,
                                 WebhookProgress progress, std::uint64_t known_index,
                                 std::function<void()> ask_to_save)
    : database_(database),
      options_(options),
      webhook_(std::move(webhook)),
      mark_(mark_of_cluster(database.known_cluster_id())),
      ask_to_save_(std::move(ask_to_save)),
      connection_(options.webhook_timeout, options.webhook_authorities, stop_.get_token()),
      known_index_(known_index),
      state_{.progress = std::move(progress)} {
  if (state_.progress.is_stopped) return;
  thread_ = std::jthread([this](const std::stop_token& ending) {
    const std::stop_callback pass_on(ending, [this] { stop_.request_stop(); });
    try {
      run();
    } catch (const std::exception& exception) {
      give_up("Unexpected server error: " + std::string(exception.what()));
    }
  });
}

DeliveryState WebhookDelivery::state() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

void WebhookDelivery::stop() {
  thread_ = {};
}

void WebhookDelivery::run() {
  const FeedPosition start = state().progress.position;
  WebhookMessages messages(webhook_, start, mark_,
                           [this](const auto& each) { return deliver(each); });
  HistoryQuery query{.from = HistoryPlace::after(start.done()),
                     .max_bytes = kDeliveryPageBytes,
                     .wants_notes = true};
  for (bool is_caught_up = false; !stop_.stop_requested();) {
    const Result<HistoryPage> page = read(query, known_index_ + (is_caught_up ? 1 : 0));
    if (!page) continue;
    if (!may_continue(*page)) return;
    const std::uint64_t delivered_before = delivered_;
    for (const HistoryBlock& block : page->blocks) {
      const WebhookMessages::Ending ending = messages.read(block);
      if (ending == WebhookMessages::Ending::malformed)
        give_up("The history is damaged at index " + std::to_string(block.place.index) + ".");
      if (ending != WebhookMessages::Ending::done) return;
      pass(block, page->settings);
      query.from = block.place.next();
    }
    // A retry may have seen a later index than this page has.
    is_caught_up = !page->has_more && page->through == known_index_;
    if (!is_caught_up) continue;
    note_success(std::nullopt);
    if (delivered_ == delivered_before && page->settings.keep_bytes >= kAmpleHistoryBytes)
      pause_unless_stopped(kUninterestedPause, stop_.get_token());
  }
}

// Pauses after an error.
Result<HistoryPage> WebhookDelivery::read(const HistoryQuery& query, std::uint64_t min_index) {
  Result<HistoryPage> page = read_history_blocking(database_, query,
                                                   {.consistency = ReadConsistency::local,
                                                    .min_index = min_index,
                                                    .deadline = deadline_after(kNewsTime)},
                                                   stop_.get_token());
  if (page) {
    known_index_ = page->through;
  } else if (!is_retryable(page.error().code) && !stop_.stop_requested()) {
    fail_and_pause("The history cannot be read: " + page.error().message);
  } else if (page.error().code != ErrorCode::stale_read) {
    pause_unless_stopped(kUnavailablePause, stop_.get_token());
  }
  return page;
}

// The notes are of the same moment as the blocks, so nothing that is committed after a webhook was
// changed or deleted goes to its former URL.
bool WebhookDelivery::may_continue(const HistoryPage& page) {
  const std::optional<Webhook> current = find_webhook(page.notes, webhook_.name);
  if (!current || current->revision != webhook_.revision) return false;
  const auto gap = find_webhook_gap(page, webhook_, state().progress.position);
  if (gap) give_up(gap->detail + R"( To continue, PUT the webhook with "after".)");
  return !gap;
}

// The position also moves past the blocks of other tables, or their expiry would look like a gap.
// It does not move past entries without blocks, or saving it would move it again.
void WebhookDelivery::pass(const HistoryBlock& block, const HistorySettings& settings) {
  passed_bytes_ += block.bytes.size();
  if (!block.is_last) return;
  {
    const std::lock_guard lock(mutex_);
    state_.progress.position = FeedPosition::after(block.place.index);
  }
  if (passed_bytes_ < settings.keep_bytes / kUnsavedShare) return;
  passed_bytes_ = 0;
  ask_to_save_();
}

// Returns false if the delivery has to end.
bool WebhookDelivery::deliver(const WebhookMessage& message) {
  for (bool is_retry = false; !stop_.stop_requested(); is_retry = true) {
    if (is_retry) {
      const Result<HistoryPage> page = read({.wants_notes = true}, known_index_);
      if (!page) continue;
      if (!may_continue(*page)) return false;
    }
    if (!is_leading(database_.known_status())) {
      pause_unless_stopped(kUnavailablePause, stop_.get_token());
      continue;
    }
    const Result<ReceiverResponse> response = attempt(message);
    if (response && response->status / 100 == 2) {
      ++delivered_;
      note_success(message.position);
      return true;
    }
    if (stop_.stop_requested()) return false;
    if (!response) {
      fail_and_pause(response.error().message);
    } else if (response->status == kContentTooLarge) {
      fail_and_pause(refusal_text(kContentTooLarge) + too_large_text(message),
                     response->retry_after);
    } else if (response->status != kGone) {
      fail_and_pause(refusal_text(response->status), response->retry_after);
    } else {
      give_up(refusal_text(kGone) + " To continue, PUT the webhook again.");
      return false;
    }
  }
  return false;
}

Result<ReceiverResponse> WebhookDelivery::attempt(const WebhookMessage& message) {
  const Result<WebhookTarget> target = allowed_target(webhook_.url, options_.webhook_hosts);
  if (!target) return fail(target);
  const std::optional<std::string> key = webhook_key(webhook_.secret);
  if (!key) return fail(ErrorCode::corrupt, "The stored secret is malformed. Set a new one.");
  const std::int64_t now_s = unix_ms() / 1'000;
  return connection_.post(
      *target,
      {"Content-Type: application/json", "User-Agent: quorate/" + std::string(kVersion),
       "webhook-id: " + message.id, "webhook-timestamp: " + std::to_string(now_s),
       "webhook-signature: " + webhook_signature(*key, message.id, now_s, message.body)},
      message.body);
}

void WebhookDelivery::note_success(const std::optional<FeedPosition>& position) {
  const std::lock_guard lock(mutex_);
  if (!state_.progress.error.empty()) spdlog::info("webhook {} delivers again", webhook_.name);
  state_ = {.progress = {.position = position.value_or(state_.progress.position),
                         .revision = webhook_.revision}};
}

void WebhookDelivery::fail_and_pause(const std::string& why, std::chrono::seconds retry_after) {
  std::unique_lock lock(mutex_);
  const std::uint64_t attempts = ++state_.attempts;
  state_.last_error = why;
  if (state_.progress.error.empty()) {
    state_.progress.error = why;
    state_.progress.failing_since_us = unix_ms() * 1'000;
  }
  lock.unlock();
  if (attempts == 1) spdlog::warn("webhook {} has failed and is retried: {}", webhook_.name, why);
  pause_unless_stopped(retry_pause(attempts, retry_after, options_.webhook_longest_pause),
                       stop_.get_token());
}

void WebhookDelivery::give_up(const std::string& why) {
  spdlog::error("webhook {} has stopped: {}", webhook_.name, why);
  {
    const std::lock_guard lock(mutex_);
    state_.last_error = state_.progress.error = why;
    state_.progress.is_stopped = true;
    if (state_.progress.failing_since_us == 0) state_.progress.failing_since_us = unix_ms() * 1'000;
  }
  ask_to_save_();
}

}  // namespace quorate
