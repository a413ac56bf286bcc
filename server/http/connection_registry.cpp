#include "server/http/connection_registry.hpp"

#include <algorithm>
#include <utility>

#include "base/util/random_number.hpp"

namespace quorate {
namespace {

// Any further connections above the limit are closed without a response.
constexpr std::size_t kMaxExtraConnections = 100;
// Looking at more would take longer than a new connection should wait.
constexpr std::size_t kLookedAt = 64;
// A client that has just connected, or been served, may be about to send its request.
constexpr std::chrono::milliseconds kShortWhile{500};
// Added to the idle time, so that for those that have just begun something, too, it matters how
// many they are.
constexpr std::chrono::seconds kHeadStart = 2 * ClientConnection::kMidRequest;

}  // namespace

ConnectionRegistry::Admission ConnectionRegistry::add(const std::shared_ptr<Session>& session) {
  std::unique_lock lock(mutex_);
  insert(session);
  if (entries_.size() <= limit_) return Admission::serve;
  Admission admission = Admission::serve;
  std::shared_ptr<Session> closed = find_idle(session);
  erase(closed ? closed : session);
  if (!closed) {
    const std::shared_ptr<Session> dominant = find_of_dominant();
    if (extras_.size() == kMaxExtraConnections) {
      if (dominant) closed = find_extra_to_close(dominant->connection().tenant());
      if (!closed) return Admission::close;
      std::erase(extras_, closed);
    }
    extras_.push_back(session);
    session->set_extra(true);
    if (!dominant) admission = Admission::refuse;
  }
  lock.unlock();
  if (closed) closed->abort();
  return admission;
}

void ConnectionRegistry::remove(const std::shared_ptr<Session>& session) {
  const std::lock_guard lock(mutex_);
  erase(session);
  std::erase(extras_, session);
  if (entries_.empty() && extras_.empty()) empty_.notify_all();
}

bool ConnectionRegistry::may_serve(const std::shared_ptr<Session>& extra) {
  const std::lock_guard lock(mutex_);
  if (entries_.size() < limit_ && std::erase(extras_, extra) != 0) {
    insert(extra);
    return true;
  }
  const std::shared_ptr<Session> dominant = find_of_dominant();
  return dominant && dominant->connection().tenant() != extra->connection().tenant();
}

void ConnectionRegistry::trade_places(const std::shared_ptr<Session>& extra) {
  const std::lock_guard lock(mutex_);
  const auto place = std::ranges::find(extras_, extra);
  const std::shared_ptr<Session> dominant = find_of_dominant();
  if (place == extras_.end() || !dominant ||
      dominant->connection().tenant() == extra->connection().tenant())
    return;
  erase(dominant);
  insert(extra);
  *place = dominant;
  dominant->set_extra(true);
}

void ConnectionRegistry::insert(const std::shared_ptr<Session>& session) {
  session->set_extra(false);
  std::int64_t& from_network = networks_[session->connection().network()];
  ++from_network;
  places_.emplace(session, entries_.size());
  entries_.push_back({.session = session, .from_network = &from_network});
}

void ConnectionRegistry::erase(const std::shared_ptr<Session>& session) {
  const auto found = places_.find(session);
  if (found == places_.end()) return;
  const std::size_t place = found->second;
  if (--*entries_[place].from_network == 0) networks_.erase(session->connection().network());
  // The last one takes its place.
  places_[entries_.back().session] = place;
  entries_[place] = std::move(entries_.back());
  entries_.pop_back();
  places_.erase(session);
}

std::shared_ptr<Session> ConnectionRegistry::find_idle(const std::shared_ptr<Session>& newcomer) {
  std::shared_ptr<Session> chosen;
  const std::int64_t own = networks_[newcomer->connection().network()];
  const std::size_t first = random_number() % entries_.size();
  const auto now = std::chrono::steady_clock::now();
  std::chrono::nanoseconds most{0};
  for (std::size_t i = 0; i < std::min(kLookedAt, entries_.size()); ++i) {
    const auto& [session, from_network] = entries_[(first + i) % entries_.size()];
    const auto idle = session->connection().idle_since();
    // Whoever has many may not cut off the request of one who has few, and whoever has a quarter
    // of all may only replace their own.
    const bool is_modest =
        !session->connection().is_in_request() && own <= std::ssize(entries_) / 4;
    const bool may_close =
        *from_network > own || (idle < now - kShortWhile && (is_modest || *from_network == own));
    if (idle == ClientConnection::kServed || !may_close || session == newcomer) continue;
    const std::chrono::nanoseconds weight = *from_network * (now - idle + kHeadStart);
    if (weight <= most) continue;
    most = weight;
    chosen = session;
  }
  return chosen;
}

// Judges by a sample. It is spread evenly, because neighbours tend to come from the same client.
std::shared_ptr<Session> ConnectionRegistry::find_of_dominant() const {
  const std::size_t samples = std::min(kLookedAt, entries_.size());
  const std::size_t first = random_number() % limit_;
  std::unordered_map<Tenant, std::size_t> counts;
  std::size_t most = samples / 4;
  std::shared_ptr<Session> chosen;
  for (std::size_t i = 0; i < samples; ++i) {
    const Entry& entry = entries_[(first + i * entries_.size() / samples) % entries_.size()];
    const Tenant tenant = entry.session->connection().tenant();
    if (tenant == kNoTenant || ++counts[tenant] <= most) continue;
    ++most;
    chosen = entry.session;
  }
  return chosen;
}

// Only the dominant database may lose a request that is being served.
std::shared_ptr<Session> ConnectionRegistry::find_extra_to_close(Tenant dominant) const {
  std::pair least(true, ClientConnection::kServed);
  std::shared_ptr<Session> chosen;
  for (const std::shared_ptr<Session>& extra : extras_) {
    const std::pair worth(extra->connection().tenant() != dominant,
                          extra->connection().idle_since());
    if (worth >= least) continue;
    least = worth;
    chosen = extra;
  }
  return chosen;
}

std::vector<std::shared_ptr<Session>> ConnectionRegistry::all() const {
  const std::lock_guard lock(mutex_);
  std::vector<std::shared_ptr<Session>> sessions = extras_;
  for (const Entry& entry : entries_) sessions.push_back(entry.session);
  return sessions;
}

bool ConnectionRegistry::wait_until_empty(std::chrono::milliseconds time) {
  std::unique_lock lock(mutex_);
  return empty_.wait_for(lock, time, [this] { return entries_.empty() && extras_.empty(); });
}

}  // namespace quorate
