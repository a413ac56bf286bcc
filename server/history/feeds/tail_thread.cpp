#include "server/history/feeds/tail_thread.hpp"

#include <algorithm>
#include <utility>

#include "server/history/feeds/change_hub.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kLookAroundEvery{250};
// Without subscribers, only the blocks of pages are left to expire.
constexpr std::chrono::milliseconds kTidyEvery{2'000};
// Lets hubs rest, and finds what has moved without an entry, such as by a snapshot.
constexpr std::chrono::milliseconds kSweepEvery{1'000};
// Idle subscribers check their logins at most this often. They always do before they send.
constexpr std::chrono::milliseconds kAccountsEvery{1'000};
// Bounds the pages that are in memory before the BlockStore counts them.
constexpr std::size_t kMostTailReads = 32;

}  // namespace

Error server_is_stopping() {
  return {.code = ErrorCode::shutting_down,
          .message = "The server is stopping. Continue on another node, or retry."};
}

Error lasting_trouble(const Error& cause) {
  return {.code = is_retryable(cause.code) ? cause.code : ErrorCode::node_unavailable,
          .message = cause.message + " Continue on another node."};
}

TailThread::TailThread(const Cluster& cluster, DatabaseDirectory* directory, BlockStore& blocks)
    : cluster_(cluster), directory_(directory), blocks_(blocks) {
  executor_->post([this] { look_around(); });
}

void TailThread::add(const std::shared_ptr<ChangeHub>& hub) {
  {
    const std::lock_guard lock(mutex_);
    const auto [first, last] = hubs_.equal_range(hub->id());
    if (std::none_of(first, last, [&hub](const auto& each) { return each.second == hub; }))
      hubs_.emplace(hub->id(), hub);
  }
  executor_->post([this, hub] {
    listen(true);
    look_at(std::chrono::steady_clock::now() + kLookAroundEvery);
    hub->follow();
  });
}

void TailThread::release(ChangeHub& hub) {
  const std::lock_guard lock(mutex_);
  if (hub.recent().next_place()) return;
  const auto [first, last] = hubs_.equal_range(hub.id());
  const auto found =
      std::find_if(first, last, [&hub](const auto& each) { return each.second.get() == &hub; });
  if (found != last) hubs_.erase(found);
}

// Without subscribers, writes cost nothing here.
void TailThread::listen(bool must_listen) {
  if (directory_ == nullptr || std::exchange(is_listening_, must_listen) == must_listen) return;
  if (!must_listen) return directory_->on_progress(nullptr);
  directory_->on_progress([this](DatabaseId id) { notice(id); });
}

void TailThread::notice(DatabaseId database) {
  const std::lock_guard lock(mutex_);
  for (auto [each, last] = hubs_.equal_range(database); each != last; ++each) {
    if (each->second->notice()) executor_->post([hub = each->second] { hub->follow(); });
  }
}

Result<void> TailThread::check_health() const {
  if (const std::shared_ptr<const Error> trouble = trouble_) return fail(*trouble);
  return {};
}

void TailThread::stop() {
  executor_->stop();
  listen(false);
  trouble_ = std::make_shared<const Error>(server_is_stopping());
  waiting_reads_.clear();
  const std::lock_guard lock(mutex_);
  for (const auto& [id, hub] : std::exchange(hubs_, {})) hub->recent().wake_clients();
}

void TailThread::begin_read(Task read) {
  if (reads_ >= kMostTailReads) return waiting_reads_.push_back(std::move(read));
  ++reads_;
  read();
}

void TailThread::end_read() {
  --reads_;
  if (waiting_reads_.empty()) return;
  Task next = std::move(waiting_reads_.front());
  waiting_reads_.pop_front();
  begin_read(std::move(next));
}

std::vector<std::shared_ptr<ChangeHub>> TailThread::hubs() const {
  std::vector<std::shared_ptr<ChangeHub>> all;
  const std::lock_guard lock(mutex_);
  all.reserve(hubs_.size());
  for (const auto& [id, hub] : hubs_) all.push_back(hub);
  return all;
}

void TailThread::look_at(TimePoint time) {
  if (time >= next_look_) return;
  next_look_ = time;
  executor_->post_at(to_us(time), [this, time] {
    if (time == next_look_) look_around();
  });
}

void TailThread::look_around() {
  const TimePoint now = std::chrono::steady_clock::now();
  std::unique_lock lock(mutex_);
  const bool has_hubs = !hubs_.empty();
  lock.unlock();
  next_look_ = TimePoint::max();
  look_at(now + (has_hubs ? kLookAroundEvery : kTidyEvery));
  blocks_.drop_old();
  if (!has_hubs) {
    listen(false);
    trouble_.store(nullptr);
    healthy_at_ = next_look_;
    return;
  }
  const bool has_new_trouble = judge_health(now);
  const bool wakes = have_accounts_changed(now) || has_new_trouble;
  if (!wakes && now - swept_at_ < kSweepEvery) return;
  swept_at_ = now;
  for (const std::shared_ptr<ChangeHub>& hub : hubs()) {
    if (wakes) hub->recent().wake_clients();
    hub->tidy(now);
    hub->follow();
  }
}

// Returns true if trouble has begun.
bool TailThread::judge_health(TimePoint now) {
  const Result<void> ready = cluster_.check_ready();
  healthy_at_ = std::min(healthy_at_, now);
  // Each hub notices if its own database is lacking.
  if (ready || ready.error().code == ErrorCode::not_supported) {
    healthy_at_ = now;
    trouble_.store(nullptr);
  }
  return now - healthy_at_ >= kTroublePatience &&
         !trouble_.exchange(std::make_shared<const Error>(lasting_trouble(ready.error())));
}

bool TailThread::have_accounts_changed(TimePoint now) {
  const auto accounts = cluster_.known_accounts();
  if (!accounts || accounts->version() == accounts_version_) return false;
  if (now - accounts_told_at_ < kAccountsEvery) return false;
  accounts_version_ = accounts->version();
  accounts_told_at_ = now;
  return true;
}

}  // namespace quorate
