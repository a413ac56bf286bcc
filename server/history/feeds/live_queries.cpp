#include "server/history/feeds/live_queries.hpp"

#include <algorithm>
#include <utility>

#include "server/history/feeds/wake_signal.hpp"

namespace quorate {
namespace {

using std::chrono::milliseconds;

struct LaneRule {
  // It is for queries that have taken no longer than this in one of their last two runs.
  milliseconds longest;
  // A query that turns out to be slower holds the lane for this long, and the rest is no longer.
  milliseconds held;
  // After a run, the lane rests for this multiple of its time.
  int rest;
};
constexpr std::array<LaneRule, 3> kLaneRules{
    {{.longest = milliseconds(20), .held = milliseconds(100), .rest = 1},
     {.longest = milliseconds(500), .held = milliseconds(2'000), .rest = 4},
     {.longest = std::chrono::hours(1), .held = std::chrono::hours(1), .rest = 4}}};
// Including those that have lost their lanes.
constexpr std::size_t kMostLiveRuns = 6;
// The query itself pauses for this multiple, and at least for kLeastLivePause.
constexpr int kQueryRest = 4;
constexpr milliseconds kLeastLivePause{20};
constexpr milliseconds kLiveRetryPause{100};
// A query whose runs fail for this long ends, even if the error is retryable.
constexpr milliseconds kLiveRetryTime{5'000};

Error no_live_memory() {
  return {.code = ErrorCode::overloaded,
          .message =
              "The results of live queries take all memory that there is for them (see "
              "--max-subscriber-memory-bytes). Retry later."};
}

std::size_t bytes_of_query(const Query& query) {
  std::size_t bytes = sizeof(Query) + query.sql.size();
  for (const Value& value : query.parameters.positional) bytes += size_of(value);
  for (const auto& [name, value] : query.parameters.named) bytes += name.size() + size_of(value);
  for (const Query& other : query.others) bytes += bytes_of_query(other);
  return bytes;
}

}  // namespace

struct LiveQueries::Source {
  std::shared_ptr<Database> database;
  std::atomic<std::uint64_t> index = 0;
  // Guarded by the mutex of LiveQueries. Its queries that neither run nor wait in a lane, by the
  // index that their result holds at.
  std::multimap<std::uint64_t, std::shared_ptr<Shared>> current;
};

// What is not constant is guarded by the mutex of LiveQueries.
struct LiveQueries::Shared {
  Shared(std::shared_ptr<Source> followed, LiveDefinition given, Key given_key,
         SubscriberMemory& memory)
      : source(std::move(followed)), definition(std::move(given)), key(given_key), charge(memory) {
    charge.set(bytes_of_query(definition.request.query));
  }

  const std::shared_ptr<Source> source;
  const LiveDefinition definition;
  const Key key;
  // Set when it has ended, which interrupts its run.
  const std::shared_ptr<std::atomic<bool>> is_over = std::make_shared<std::atomic<bool>>(false);
  SubscriberMemory::Charge charge;
  std::unordered_set<std::shared_ptr<WakeSignal>> signals;
  State state;
  Duration took{};
  Duration took_before{};
  std::optional<TimePoint> failing_since;
  TimePoint not_before;
  // Its place in Source::current, if it is there.
  std::optional<decltype(Source::current)::iterator> place;
};

std::shared_ptr<LiveQueries::Source> LiveQueries::make_source(std::shared_ptr<Database> database) {
  auto source = std::make_shared<Source>();
  source->database = std::move(database);
  return source;
}

std::shared_ptr<LiveQueries::Shared> LiveQueries::join(const std::shared_ptr<Source>& source,
                                                       LiveDefinition definition,
                                                       std::shared_ptr<WakeSignal> signal) {
  const Key key(source.get(), key_of(definition));
  const std::lock_guard lock(mutex_);
  std::shared_ptr<Shared>& query = queries_[key];
  if (!query || *query->is_over)
    query = std::make_shared<Shared>(source, std::move(definition), key, memory_);
  query->signals.insert(std::move(signal));
  count_ = queries_.size();
  return query;
}

void LiveQueries::leave(const std::shared_ptr<Shared>& query,
                        const std::shared_ptr<WakeSignal>& signal) {
  const std::lock_guard lock(mutex_);
  query->signals.erase(signal);
  if (!query->signals.empty()) return;
  *query->is_over = true;
  query->state = {};
  if (const auto place = std::exchange(query->place, std::nullopt))
    query->source->current.erase(*place);
  const auto listed = queries_.find(query->key);
  if (listed != queries_.end() && listed->second == query) queries_.erase(listed);
  count_ = queries_.size();
}

const LiveDefinition& LiveQueries::definition_of(const Shared& query) {
  return query.definition;
}

LiveQueries::State LiveQueries::state_of(const Shared& query) const {
  const std::lock_guard lock(mutex_);
  return query.state;
}

Result<void> LiveQueries::offer(const std::shared_ptr<Shared>& query, const QueryResponse& response,
                                Duration took) {
  ++runs_;
  auto result = make_live_result(query->definition, response, memory_);
  if (!result) return fail(result);
  const std::lock_guard lock(mutex_);
  if (!query->state.result) return fail(query->state.result);
  const bool is_first = *query->state.result == nullptr;
  // The rest is for the results that replace those there are.
  if (is_first && memory_.used() > memory_.limit() / 4 * 3) return fail(no_live_memory());
  set_result(*query, std::move(result));
  if (!is_first) return {};
  query->took = query->took_before = took;
  enqueue(query);
  thread_->post([this] { look(); });
  return {};
}

void LiveQueries::set_result(Shared& query, Result<std::shared_ptr<const LiveResult>> result) {
  State& state = query.state;
  if (result && *state.result) {
    if ((*result)->index <= state.index) return;
    state.index = (*result)->index;
    if ((*result)->digest == (*state.result)->digest) return;
    if (!memory_.has_room()) result = fail(no_live_memory());
  }
  if (result) state.index = (*result)->index;
  if (!result) *query.is_over = true;
  state.result = std::move(result);
  for (const std::shared_ptr<WakeSignal>& signal : query.signals) WakeSignal::wake(signal);
}

void LiveQueries::enqueue(const std::shared_ptr<Shared>& query) {
  if (*query->is_over) return;
  if (query->state.index >= query->source->index) {
    query->place = query->source->current.emplace(query->state.index, query);
    return;
  }
  const Duration usual = std::min(query->took, query->took_before);
  std::size_t lane = 0;
  while (lane + 1 < lanes_.size() && usual > kLaneRules.at(lane).longest) ++lane;
  lanes_.at(lane).due.emplace(query->not_before, query);
}

void LiveQueries::advance(const std::shared_ptr<Source>& source, std::uint64_t index) {
  const std::lock_guard lock(mutex_);
  source->index = std::max<std::uint64_t>(source->index, index);
  if (source->current.empty() || source->current.begin()->first >= index) return;
  thread_->post([this, source] {
    enqueue_outdated(*source);
    look();
  });
}

void LiveQueries::enqueue_outdated(Source& source) {
  const std::lock_guard lock(mutex_);
  auto& current = source.current;
  while (!current.empty() && current.begin()->first < source.index) {
    const std::shared_ptr<Shared> query = std::move(current.extract(current.begin()).mapped());
    query->place.reset();
    enqueue(query);
  }
}

void LiveQueries::stop() {
  thread_->stop();
  const std::lock_guard lock(mutex_);
  for (const std::shared_ptr<Shared>& query : std::exchange(running_, {})) *query->is_over = true;
}

void LiveQueries::look() {
  const TimePoint now = std::chrono::steady_clock::now();
  const TimePoint next = start_due(now);
  if (look_at_ <= now) look_at_ = TimePoint::max();
  if (next >= look_at_) return;
  look_at_ = next;
  thread_->post_at(to_us(next) + 1, [this] { look(); });
}

// Returns when to look again.
LiveQueries::TimePoint LiveQueries::start_due(TimePoint now) {
  TimePoint next = TimePoint::max();
  std::unique_lock lock(mutex_);
  for (std::size_t number = 0; number < lanes_.size(); ++number) {
    Lane& lane = lanes_.at(number);
    while (!lane.due.empty() && *lane.due.begin()->second->is_over)
      lane.due.erase(lane.due.begin());
    if (lane.due.empty() || running_.size() >= kMostLiveRuns) continue;
    const TimePoint at = std::max(lane.free_at, lane.due.begin()->first);
    if (at <= now) {
      const std::shared_ptr<Shared> query = std::move(lane.due.extract(lane.due.begin()).mapped());
      lane.running = query.get();
      lane.free_at = now + kLaneRules.at(number).held;
      ++runs_;
      running_.insert(query);
      lock.unlock();
      start(query, number);
      lock.lock();
    }
    // The end of a run makes it look again, so the slowest lane needs no timer for an hour.
    next = std::min({next, std::max(at, lane.free_at), now + std::chrono::seconds(1)});
  }
  return next;
}

void LiveQueries::start(const std::shared_ptr<Shared>& query, std::size_t lane) {
  const QueryRequest& request = query->definition.request;
  const TimePoint began = std::chrono::steady_clock::now();
  Query copy = request.query;
  copy.deadline = began + request.timeout;
  copy.is_abandoned = query->is_over;
  query->source->database->query(
      std::move(copy),
      {.consistency = ReadConsistency::local,
       .min_index = query->source->index,
       .deadline = began + request.timeout,
       .node = request.node,
       .context = {.rights = query->definition.rights}},
      [this, thread = thread_, weak = std::weak_ptr(query), lane,
       began](Result<QueryResponse> response) {
        thread->post([this, weak, lane, began, response = std::move(response)] {
          finish(weak.lock(), lane, began, response);
          look();
        });
      });
}

void LiveQueries::finish(const std::shared_ptr<Shared>& query, std::size_t number, TimePoint began,
                         const Result<QueryResponse>& response) {
  auto result = response ? make_live_result(query->definition, *response, memory_) : fail(response);
  const TimePoint now = std::chrono::steady_clock::now();
  const Duration took = now - began;
  const std::lock_guard lock(mutex_);
  running_.erase(query);
  if (Lane& lane = lanes_.at(number); lane.running == query.get()) {
    const LaneRule& rule = kLaneRules.at(number);
    lane.running = nullptr;
    lane.free_at = now + std::min<Duration>(took * rule.rest, rule.held);
  }
  if (*query->is_over) return;
  query->failing_since = result ? std::nullopt : std::optional(query->failing_since.value_or(now));
  if (!result && is_retryable(result.error().code) &&
      now - *query->failing_since < kLiveRetryTime) {
    query->not_before = now + kLiveRetryPause;
  } else {
    set_result(*query, std::move(result));
    query->took_before = std::exchange(query->took, took);
    query->not_before = now + std::max<Duration>(kLeastLivePause, took * kQueryRest);
  }
  enqueue(query);
}

}  // namespace quorate
