#include "server/history/feeds/change_hub.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace quorate {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t kTailPageBytes = 128UL * 1024;
constexpr milliseconds kLookEvery{250};
constexpr milliseconds kTidyEvery{2'000};
constexpr milliseconds kTailRetryPause{20};
// Longer than an election, or the moment for which a restore closes the node.
constexpr milliseconds kTroublePatience{5'000};
// Idle subscribers check their logins at most this often. They always do before they send.
constexpr milliseconds kAccountsEvery{1'000};
// After this many pages in a row that concern nobody, the tail pauses between pages. It then reads
// several entries at once, which costs the writers less.
constexpr unsigned kDullPages = 16;
constexpr milliseconds kDullPause{2};

}  // namespace

Error server_is_stopping() {
  return {.code = ErrorCode::shutting_down,
          .message = "The server is stopping. Continue on another node, or retry."};
}

ChangeHub::ChangeHub(Database& database, const Cluster& cluster, const HistoryOptions& options,
                     std::size_t connections)
    : database_(database),
      cluster_(cluster),
      most_subscribers_(std::min(options.subscribers, connections - connections / 10)),
      sending_(options.subscriber_memory_bytes / 4 + 1),
      blocks_(database, options.subscriber_memory_bytes / 4),
      large_texts_(options.subscriber_memory_bytes / 4 + 1),
      live_(database, options.subscriber_memory_bytes / 4),
      thread_([this](const std::stop_token& stop) { follow(stop); }) {}

Result<SharedSlots::Slot> ChangeHub::admit(const std::string& client) {
  if (const Result<void> healthy = check_health(); !healthy) return fail(healthy);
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
  if (const std::shared_ptr<const Error> trouble = trouble_) return fail(*trouble);
  return {};
}

void ChangeHub::set_trouble(Error trouble) {
  if (!trouble_.exchange(std::make_shared<const Error>(std::move(trouble)))) recent_.wake_all();
}

void ChangeHub::stop() {
  thread_ = {};
  live_.stop();
  set_trouble(server_is_stopping());
}

void ChangeHub::follow(const std::stop_token& stop) {
  unsigned dull_pages = 0;
  while (!stop.stop_requested()) {
    blocks_.drop_old();
    const std::optional<HistoryPlace> from = recent_.next_place();
    if (!from) {
      trouble_.store(nullptr);
      read_failure_.reset();
      std::unique_lock lock(mutex_);
      wake_.wait_for(lock, stop, kTidyEvery, [this] { return recent_.next_place().has_value(); });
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
      dull_pages = recent_.publish(*from, std::move(**page)) ? 0 : dull_pages + 1;
      if (dull_pages >= kDullPages && !has_more) std::this_thread::sleep_for(kDullPause);
    } else if (page->error().code != ErrorCode::stale_read) {
      read_failure_ = std::move(page->error());
      std::this_thread::sleep_for(kTailRetryPause);
    }
    look_around(now);
    if (!*page || dull_pages != 0) recent_.tidy(now);
  }
}

// Waits until the node has applied the entry. Returns nullopt if the hub is stopping.
std::optional<Result<HistoryPage>> ChangeHub::read_page(HistoryPlace from,
                                                        const std::stop_token& stop) {
  auto asked = blocks_.ask({.from = from, .max_bytes = kTailPageBytes}, from.index);
  while (asked.wait_for(kLookEvery) != std::future_status::ready) {
    if (stop.stop_requested()) return std::nullopt;
    look_around(std::chrono::steady_clock::now());
  }
  Result<HistoryPage> page = asked.get();
  if (page) page->through = std::max(page->through, from.index);
  return page;
}

void ChangeHub::look_around(TimePoint now) {
  if (now - looked_at_ < kLookEvery) return;
  looked_at_ = now;
  const Result<void> ready = read_failure_ ? fail(*read_failure_) : cluster_.check_ready();
  // While only writes wait for an upgrade, there is nothing to miss.
  if (ready || ready.error().code == ErrorCode::not_supported) {
    healthy_at_ = now;
    trouble_.store(nullptr);
  } else if (now - healthy_at_ >= kTroublePatience) {
    const ErrorCode code = ready.error().code;
    set_trouble(Error{.code = is_retryable(code) ? code : ErrorCode::node_unavailable,
                      .message = ready.error().message + " Continue on another node."});
  }
  const auto accounts = cluster_.known_accounts();
  if (!accounts || accounts->version() == accounts_version_) return;
  if (now - accounts_told_at_ < kAccountsEvery) return;
  accounts_version_ = accounts->version();
  accounts_told_at_ = now;
  recent_.wake_all();
}

}  // namespace quorate
