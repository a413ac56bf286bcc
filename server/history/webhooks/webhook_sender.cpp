#include "server/history/webhooks/webhook_sender.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <future>
#include <set>
#include <utility>

#include "base/util/unix_time.hpp"
#include "core/commands/command.hpp"
#include "server/api/handler_tools.hpp"
#include "server/history/database_marks.hpp"
#include "server/http/async_waiting.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kSaveEvery{1};
constexpr std::chrono::seconds kNotesTime{5};
constexpr std::chrono::seconds kLastSaveTime{1};

// Like await_result(), but waits only for kLastSaveTime once the dispatcher stops. The callback may
// then outlive its executor, so it cannot resume the coroutine.
template <typename T, typename Start>
boost::asio::awaitable<Result<T>> await_until_stop(const std::atomic<bool>& is_stopping,
                                                   Deadline deadline, Start start) {
  const auto promise = std::make_shared<std::promise<Result<T>>>();
  auto result = promise->get_future();
  start([promise](Result<T> got) { promise->set_value(std::move(got)); });
  while (result.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
    if (is_stopping) deadline = std::min(deadline, deadline_after(kLastSaveTime));
    if (std::chrono::steady_clock::now() >= deadline)
      co_return fail(ErrorCode::deadline_exceeded, "The database did not respond in time.");
    co_await async_sleep(std::chrono::milliseconds(5));
  }
  co_return result.get();
}

}  // namespace

WebhookSender::WebhookSender(SharedDelivery& shared, std::shared_ptr<const FeedServices> feeds,
                             std::string name)
    : context_(std::make_shared<DeliveryContext>(DeliveryContext{
          .shared = shared, .feeds = std::move(feeds), .database_name = std::move(name)})) {}

std::optional<DeliveryState> WebhookSender::state_of(const Webhook& webhook) const {
  const std::lock_guard lock(mutex_);
  const auto found = deliveries_.find(webhook.name);
  if (found == deliveries_.end() || found->second->webhook().revision != webhook.revision)
    return std::nullopt;
  return found->second->state();
}

void WebhookSender::count(WebhookCounts& counts) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [name, delivery] : deliveries_) {
    const DeliveryState state = delivery->state();
    std::size_t& running = state.progress.error.empty() ? counts.delivering : counts.retrying;
    ++(state.progress.is_stopped ? counts.stopped : running);
    if (state.pending_since_us != 0 && !state.progress.is_stopped)
      counts.delay_ms = std::max(counts.delay_ms, unix_ms() - state.pending_since_us / 1'000);
  }
}

void WebhookSender::begin_term(std::uint64_t term) {
  follow_notes({});
  term_ = term;
  notes_term_ = 0;
}

void WebhookSender::end(bool is_deleted) {
  if (is_deleted) {
    for (const auto& [name, delivery] : deliveries_) delivery->end_with_database();
  }
  begin_term(0);
}

boost::asio::awaitable<void> WebhookSender::finish(std::shared_ptr<WebhookSender> self) {
  for (const auto& [name, delivery] : self->deliveries_) delivery->stop();
  if (!self->deliveries_.empty()) co_await self->save(kLastSaveTime);
  self->begin_term(0);
}

bool WebhookSender::needs_look() const {
  return notes_term_ != term_ || context_->has_progress ||
         context_->feeds->access.database.applied_index() != applied_index_;
}

boost::asio::awaitable<void> WebhookSender::look() {
  const bool saves_now = std::exchange(is_woken, false);
  if (term_ == 0) co_return;
  const bool has_notes = co_await read_notes();
  if (!has_notes || context_->shared.is_stopping) co_return;
  const bool can_deliver = notes_.contains(kPlainIdsNote);
  follow_notes(can_deliver ? webhooks_in(notes_) : std::vector<Webhook>());
  reached_.clear();
  context_->has_progress = true;
  if (saves_now || std::chrono::steady_clock::now() >= next_save_) co_await save(kNotesTime);
}

boost::asio::awaitable<bool> WebhookSender::read_notes() {
  const DatabaseAccess& access = context_->feeds->access;
  const std::uint64_t term = term_;
  const bool is_new_term = term != notes_term_;
  const std::uint64_t applied = access.database.applied_index();
  if (!is_new_term && applied == applied_index_) co_return true;
  const HistoryQuery query{.wants_notes = true};
  const ReadOptions options{
      .consistency = is_new_term ? ReadConsistency::linearizable : ReadConsistency::local,
      .min_index = applied,
      .deadline = deadline_after(kNotesTime)};
  const auto start = [&](Database::Callback<QueryResponse> done) {
    access.database.query(to_query(query), options, std::move(done));
  };
  auto read = co_await await_until_stop<QueryResponse>(context_->shared.is_stopping,
                                                       options.deadline, start);
  Result<HistoryPage> page = read ? history_page_in(std::move(read->result)) : fail(read);
  Result<std::string> mark = feed_mark(access);
  if (!page || !mark || term != term_) co_return false;
  context_->mark = std::move(*mark);
  notes_ = std::move(page->notes);
  notes_index_ = page->through;
  notes_term_ = term;
  applied_index_ = applied;
  co_return true;
}

// Runs a delivery for each of these, and no other.
void WebhookSender::follow_notes(const std::vector<Webhook>& webhooks) {
  const std::lock_guard lock(mutex_);
  std::erase_if(deliveries_, [&](const auto& each) {
    const Webhook& webhook = each.second->webhook();
    if (std::ranges::count(webhooks, webhook.revision, &Webhook::revision) != 0) return false;
    each.second->stop();
    reached_[progress_key(webhook)] = each.second->state().progress.position;
    return true;
  });
  for (const Webhook& webhook : webhooks) {
    if (deliveries_.contains(webhook.name)) continue;
    WebhookProgress progress = progress_in(notes_, webhook);
    if (const auto reached = reached_.find(progress_key(webhook)); reached != reached_.end())
      progress.position = std::max(progress.position, reached->second);
    auto delivery = std::make_shared<WebhookDelivery>(context_, webhook, std::move(progress));
    deliveries_[webhook.name] = delivery;
    // Posted, because a coroutine that began here would run under the lock.
    const boost::asio::any_io_executor& executor = context_->shared.executor;
    boost::asio::post(executor, [executor, delivery, index = notes_index_] {
      boost::asio::co_spawn(executor, WebhookDelivery::run(delivery, index), boost::asio::detached);
    });
  }
}

// Compares with the notes, not with what it wrote last. That repeats a write that was lost, and
// repairs a late one of an earlier leader.
boost::asio::awaitable<void> WebhookSender::save(std::chrono::milliseconds time) {
  Transaction changes;
  const auto add = [&changes](const std::string& key, std::optional<std::string> value) {
    changes.statements.push_back(
        command_statement(NoteCommand{.key = key, .value = std::move(value)}));
  };
  std::set<std::string> used;
  for (const auto& [name, delivery] : deliveries_) {
    const Webhook& webhook = delivery->webhook();
    const std::string note = to_note(delivery->state().progress);
    if (note != to_note(progress_in(notes_, webhook))) add(progress_key(webhook), note);
    used.insert(progress_key(webhook));
  }
  if (notes_.contains(kPlainIdsNote) || webhooks_in(notes_).empty()) {
    for (const auto& [key, note] : notes_) {
      if (is_progress_key(key) && !used.contains(key)) add(key, std::nullopt);
    }
  } else {
    add(kPlainIdsNote, std::to_string(notes_index_));
  }
  context_->has_progress = has_commands(changes);
  if (!has_commands(changes)) co_return;
  const WriteOptions options{.deadline = deadline_after(time)};
  const auto start = [&](Database::Callback<WriteReceipt> done) {
    context_->feeds->access.database.write(std::move(changes), options, std::move(done));
  };
  const auto saved = co_await await_until_stop<WriteReceipt>(context_->shared.is_stopping,
                                                             options.deadline, start);
  if (!saved) spdlog::debug("webhooks: cannot save their positions: {}", saved.error().message);
  next_save_ = deadline_after(kSaveEvery);
}

}  // namespace quorate
