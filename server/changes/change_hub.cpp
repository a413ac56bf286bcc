#include "server/changes/change_hub.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "server/api/services.hpp"
#include "server/changes/change_handlers.hpp"
#include "server/changes/subscriber_counts.hpp"

namespace quorate {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t kTailPageBytes = 128UL * 1024;
// How long one read waits for the next entry.
constexpr milliseconds kTailWait{1'000};
constexpr milliseconds kLookEvery{250};
constexpr milliseconds kTailRetryPause{20};
// Longer than an election, or the moment for which a restore closes the node.
constexpr milliseconds kTroublePatience{5'000};
// Idle subscribers check their logins at most this often. They always do before they send.
constexpr milliseconds kAccountsEvery{1'000};
// After this many pages in a row that concern nobody, the tail pauses between pages. It then reads
// several entries at once, which costs the writers less.
constexpr unsigned kDullPages = 16;
constexpr milliseconds kDullPause{2};

// The response to a read, which may arrive after its reader has given up.
struct TailReply {
  std::mutex mutex;
  std::condition_variable_any arrived;
  // Guarded by the mutex.
  std::optional<Result<QueryResponse>> response;
};

}  // namespace

// Of the memory, a quarter each is for recent changes and for live results.
ChangeHub::ChangeHub(Database& database, const HistoryOptions& options, std::size_t connections)
    : database_(database),
      most_subscribers_(std::min(options.subscribers, connections - connections / 10)),
      sending_(options.subscriber_memory_bytes / 2 + 1),
      recent_(options.subscriber_memory_bytes / 4),
      live_(database, options.subscriber_memory_bytes / 4),
      thread_([this](const std::stop_token& stop) { follow(stop); }) {}

Result<SharedSlots::Slot> ChangeHub::admit(const std::string& client) {
  if (SharedSlots::Slot slot = slots_.take(client, most_subscribers_)) return slot;
  return fail(ErrorCode::overloaded,
              "Too many feeds, live queries and long polls are open. This process takes " +
                  std::to_string(most_subscribers_) +
                  " (see --max-subscribers and --max-connections), and keeps the last tenth for "
                  "clients that have none.");
}

void ChangeHub::add(Watch& watch, std::uint64_t index) {
  if (!recent_.add(watch, std::min(index, database_.applied_index()))) return;
  const std::lock_guard lock(mutex_);
  wake_.notify_all();
}

Result<void> ChangeHub::check_health() const {
  if (!has_trouble_) return {};
  const std::lock_guard lock(mutex_);
  if (trouble_) return fail(*trouble_);
  return {};
}

void ChangeHub::set_trouble(std::optional<Error> trouble) {
  const bool begins = trouble && !has_trouble_;
  {
    const std::lock_guard lock(mutex_);
    trouble_ = std::move(trouble);
    has_trouble_ = trouble_.has_value();
  }
  if (begins) recent_.wake_all();
}

void ChangeHub::stop() {
  thread_ = {};
  live_.stop();
  set_trouble(Error{.code = ErrorCode::shutting_down,
                    .message = "The server is stopping. Continue on another node, or retry."});
}

void ChangeHub::follow(const std::stop_token& stop) {
  unsigned dull_pages = 0;
  while (!stop.stop_requested()) {
    const std::optional<HistoryPlace> from = recent_.next_place();
    if (!from) {
      set_trouble(std::nullopt);
      read_failure_.reset();
      std::unique_lock lock(mutex_);
      wake_.wait(lock, stop, [this] { return recent_.next_place().has_value(); });
      healthy_at_ = std::chrono::steady_clock::now();
      continue;
    }
    std::optional<Result<HistoryPage>> page = read_page(*from, stop);
    if (!page) return;
    const TimePoint now = std::chrono::steady_clock::now();
    read_failure_.reset();
    if (*page) {
      const bool has_more = (*page)->has_more;
      live_.advance((*page)->through);
      dull_pages = recent_.publish(std::move(**page), now) ? 0 : dull_pages + 1;
      if (dull_pages >= kDullPages && !has_more) pause(kDullPause, stop);
    } else if (page->error().code != ErrorCode::stale_read) {
      read_failure_ = std::move(page->error());
      pause(kTailRetryPause, stop);
    }
    look_around(now);
    if (!*page || dull_pages != 0) recent_.tidy(now);
  }
}

// Waits until the node has applied the entry. Returns nullopt if the hub is stopping.
std::optional<Result<HistoryPage>> ChangeHub::read_page(HistoryPlace from,
                                                        const std::stop_token& stop) {
  const auto reply = std::make_shared<TailReply>();
  const TimePoint began = std::chrono::steady_clock::now();
  database_.query(to_query({.from = from, .max_bytes = kTailPageBytes}),
                  {.consistency = ReadConsistency::local,
                   .min_index = from.index,
                   .deadline = began + kTailWait},
                  [reply](Result<QueryResponse> response) {
                    {
                      const std::lock_guard lock(reply->mutex);
                      reply->response = std::move(response);
                    }
                    reply->arrived.notify_one();
                  });
  std::unique_lock lock(reply->mutex);
  while (!reply->arrived.wait_for(lock, stop, kLookEvery,
                                  [&reply] { return reply->response.has_value(); })) {
    if (stop.stop_requested()) return std::nullopt;
    lock.unlock();
    look_around(std::chrono::steady_clock::now());
    lock.lock();
  }
  if (!*reply->response) return fail(*reply->response);
  Result<HistoryPage> page = history_page_in(std::move((*reply->response)->result));
  if (page) page->through = std::max(page->through, from.index);
  return page;
}

void ChangeHub::pause(milliseconds time, const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  wake_.wait_for(lock, stop, time, [] { return false; });
}

void ChangeHub::look_around(TimePoint now) {
  if (now - looked_at_ < kLookEvery) return;
  looked_at_ = now;
  const Result<void> ready = read_failure_ ? fail(*read_failure_) : database_.check_ready();
  // While only writes wait for an upgrade, there is nothing to miss.
  if (ready || ready.error().code == ErrorCode::not_supported) {
    healthy_at_ = now;
    if (has_trouble_) set_trouble(std::nullopt);
  } else if (now - healthy_at_ >= kTroublePatience) {
    const ErrorCode code = ready.error().code;
    set_trouble(Error{.code = is_retryable(code) ? code : ErrorCode::node_unavailable,
                      .message = ready.error().message + " Continue on another node."});
  }
  const auto accounts = database_.known_accounts();
  if (!accounts || accounts->version() == accounts_version_) return;
  if (now - accounts_told_at_ < kAccountsEvery) return;
  accounts_version_ = accounts->version();
  accounts_told_at_ = now;
  recent_.wake_all();
}

std::shared_ptr<ChangeHub> start_change_hub(const Services& services) {
  if (services.dialect != SqlDialect::sqlite) return nullptr;
  return std::make_shared<ChangeHub>(services.database, services.history,
                                     services.http_limits.connections);
}

void stop_change_hub(const Services& services) {
  if (services.changes) services.changes->stop();
}

SubscriberCounts count_subscribers(const Services& services) {
  if (!services.changes) return {};
  ChangeHub& hub = *services.changes;
  return {.subscribers = hub.recent().watches(),
          .live_queries = hub.live().count(),
          .bytes = hub.recent().bytes() + hub.live().bytes() + hub.sending().used(),
          .live_runs = hub.live().runs()};
}

}  // namespace quorate
