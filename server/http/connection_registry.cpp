#include "server/http/connection_registry.hpp"

#include <algorithm>

#include "core/util/random_number.hpp"

namespace quorate {
namespace {

// Looking at more would take longer than a new connection should wait.
constexpr std::size_t kLookedAt = 64;
// A client that has just connected, or been served, may be about to send its request.
constexpr std::chrono::milliseconds kShortWhile{500};
// Added to the idle time, so that for those that have just begun something, too, it matters how
// many they are.
constexpr std::chrono::seconds kHeadStart = 2 * Session::kMidRequest;

}  // namespace

std::size_t ConnectionRegistry::add(const std::shared_ptr<Session>& session) {
  const std::lock_guard lock(mutex_);
  std::int64_t& from_network = networks_[session->network()];
  ++from_network;
  places_.emplace(session, entries_.size());
  entries_.push_back({.session = session, .from_network = &from_network});
  return entries_.size();
}

void ConnectionRegistry::remove(const std::shared_ptr<Session>& session) {
  const std::lock_guard lock(mutex_);
  const auto found = places_.find(session);
  if (found == places_.end()) return;
  const std::size_t place = found->second;
  if (--*entries_[place].from_network == 0) networks_.erase(session->network());
  // The last one takes its place.
  places_[entries_.back().session] = place;
  entries_[place] = std::move(entries_.back());
  entries_.pop_back();
  places_.erase(session);
  if (entries_.empty()) empty_.notify_all();
}

bool ConnectionRegistry::make_room(const std::shared_ptr<Session>& newcomer) {
  std::shared_ptr<Session> chosen;
  {
    const std::lock_guard lock(mutex_);
    const std::int64_t own = networks_[newcomer->network()];
    const std::size_t first = random_number() % entries_.size();
    const auto now = std::chrono::steady_clock::now();
    std::chrono::nanoseconds most{0};
    for (std::size_t i = 0; i < std::min(kLookedAt, entries_.size()); ++i) {
      const auto& [session, from_network] = entries_[(first + i) % entries_.size()];
      const auto idle = session->idle_since();
      // Whoever has many may not cut off the request of one who has few, and whoever has a quarter
      // of all may only replace their own.
      const bool is_modest = !session->is_in_request() && own <= std::ssize(entries_) / 4;
      const bool may_close =
          *from_network > own || (idle < now - kShortWhile && (is_modest || *from_network == own));
      if (idle == Session::kServed || !may_close || session == newcomer) continue;
      const std::chrono::nanoseconds weight = *from_network * (now - idle + kHeadStart);
      if (weight <= most) continue;
      most = weight;
      chosen = session;
    }
  }
  if (!chosen) return false;
  chosen->abort();
  // The next newcomer needs another one.
  remove(chosen);
  return true;
}

std::vector<std::shared_ptr<Session>> ConnectionRegistry::all() const {
  const std::lock_guard lock(mutex_);
  std::vector<std::shared_ptr<Session>> sessions;
  for (const Entry& entry : entries_) sessions.push_back(entry.session);
  return sessions;
}

bool ConnectionRegistry::wait_until_empty(std::chrono::milliseconds time) {
  std::unique_lock lock(mutex_);
  return empty_.wait_for(lock, time, [this] { return entries_.empty(); });
}

}  // namespace quorate
