#include "core/coordinator/shared_reads.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "base/util/backoff.hpp"
#include "core/runtime/task_end.hpp"

namespace quorate {
namespace {

// Short queries that are sent at once. More of them no longer save time.
constexpr std::size_t kReadsAtOnce = 8;
// How long they may take together.
constexpr std::chrono::milliseconds kPatience{100};
constexpr Backoff<> kSharedReadBackoff{.first = std::chrono::milliseconds(2),
                                       .longest = std::chrono::milliseconds(200)};

Result<QueryResult> read_with(Reader& reader, const Query& query, std::uint64_t seen) {
  if (query.kind == QueryKind::statement) return reader.query(query);
  const auto schema = reader.describe_tables(query.sql, query.deadline);
  if (!schema) return fail(schema);
  Result<QueryResult> result = to_rows(*schema, query);
  // The leader has described them.
  if (result) result->index = seen;
  return result;
}

Result<QueryResponse> busy() {
  return fail(ErrorCode::overloaded, "Too many queries run already. Retry shortly.");
}

// Whether another attempt may succeed.
bool may_change(const Result<QueryResponse>& response) {
  return !response && (response.error().code == ErrorCode::node_unavailable ||
                       response.error().code == ErrorCode::stale_read);
}

// Whether the query was stopped because others need its thread.
bool must_wait(const Result<QueryResponse>& response) {
  return !response && response.error().code == ErrorCode::overloaded && must_task_end();
}

}  // namespace

bool SharedReads::may_share(const PendingRead& read) const {
  return !read.has_begun && read.query.kind == QueryKind::statement && read.query.others.empty() &&
         read_times_.is_short(read.query.sql);
}

void SharedReads::submit(std::shared_ptr<PendingRead> read) {
  MutexLock lock(mutex_);
  if (waiting_reads_.size() >= options_.limits.waiting_reads) {
    lock.unlock();
    return read->answer(fail(ErrorCode::overloaded, "Too many reads are waiting. Retry shortly."));
  }
  const bool is_expected = may_share(*read) && waiting_reads_.size() < read_tasks_ * kReadsAtOnce;
  waiting_reads_.push_back(std::move(read));
  if (is_expected) return;
  ++read_tasks_;
  readers_.post([this] { read_next(); });
}

void SharedReads::read_next() {
  Reads taken;
  bool needs_others = false;
  const Deadline now = std::chrono::steady_clock::now();
  {
    const MutexLock lock(mutex_);
    --read_tasks_;
    bool may_continue = true;
    while (may_continue && !waiting_reads_.empty() && taken.size() < kReadsAtOnce) {
      may_continue = may_share(*waiting_reads_.front());
      if (!may_continue && !taken.empty()) break;
      taken.push_back(std::move(waiting_reads_.front()));
      waiting_reads_.pop_front();
    }
    for (const auto& read : taken) {
      if (!std::exchange(read->has_begun, true))
        read->query.deadline = std::min(read->deadline, now + *options_.limits.statement_time);
    }
    needs_others = waiting_reads_.size() > read_tasks_ * kReadsAtOnce;
    read_tasks_ += needs_others ? 1 : 0;
  }
  if (needs_others) readers_.post([this] { read_next(); });
  std::erase_if(taken, [now](const auto& read) {
    if (now < read->query.deadline) return false;
    read->answer(busy());
    return true;
  });
  if (taken.size() == 1) read_alone(taken.front());
  if (taken.size() > 1) read_together(taken);
}

Result<QueryResponse> SharedReads::respond(const PendingRead& read, std::uint64_t seen,
                                           Result<QueryResult> result) {
  if (!result) return fail(result);
  // The leader has shown everything that was known to be committed before.
  if (!read.query.min_index) result->index = std::max(result->index, seen);
  pool_.note({.index = result->index});
  if (result->index < read.min_index) {
    return fail(ErrorCode::stale_read,
                "No server has reached index " + std::to_string(read.min_index) + " yet.");
  }
  return QueryResponse{.result = std::move(*result), .node = options_.name};
}

void SharedReads::read_alone(const std::shared_ptr<PendingRead>& pending) {
  PendingRead& read = *pending;
  std::chrono::milliseconds pause = kSharedReadBackoff.first;
  std::optional<Error> problem;
  while (true) {
    const std::uint64_t seen = pool_.index();
    const Deadline began = std::chrono::steady_clock::now();
    Result<std::unique_ptr<Reader>> reader = pool_.borrow_reader();
    Result<QueryResponse> response =
        respond(read, seen, reader ? read_with(**reader, read.query, seen) : fail(reader));
    const Deadline ended = std::chrono::steady_clock::now();
    read_times_.record(read.query.sql, to_us(ended) - to_us(began));
    const bool is_lost = !response && response.error().code == ErrorCode::node_unavailable;
    if (reader && !is_lost) pool_.give_back(std::move(*reader));
    if (must_wait(response)) return read_later(pending);
    // There was no time for another attempt.
    if (!response && response.error().code == ErrorCode::statement_timeout && problem)
      response = fail(std::move(*problem));
    if (!may_change(response) || ended + pause >= read.query.deadline)
      return read.answer(std::move(response));
    problem = std::move(response.error());
    // Others may have written more than is known here.
    if (!is_lost) servers_.look();
    std::this_thread::sleep_for(pause);
    pause = kSharedReadBackoff.after(pause);
  }
}

void SharedReads::read_later(const std::shared_ptr<PendingRead>& read) {
  if (read->is_answered) return;
  // Somebody else may still look at `read`.
  const auto again = std::make_shared<PendingRead>(
      read->query, read->deadline, read->min_index,
      GuaranteedCallback<QueryResponse>(
          [read](Result<QueryResponse> response) { read->answer(std::move(response)); }));
  const MutexLock lock(mutex_);
  long_reads_.push_back(again);
  if (long_readers_ >= options_.sessions / 2) return;
  ++long_readers_;
  readers_.post([this] { read_next_long(); });
}

void SharedReads::read_next_long() {
  const TaskRunsToEnd unhurried;
  const MutexLock lock(mutex_);
  if (!long_reads_.empty()) {
    const std::shared_ptr<PendingRead> next = std::move(long_reads_.front());
    long_reads_.pop_front();
    const MutexUnlock unlocked(mutex_);
    next->query.deadline = std::min(
        next->deadline, std::chrono::steady_clock::now() + *options_.limits.statement_time);
    read_alone(next);
  }
  if (long_reads_.empty())
    --long_readers_;
  else
    readers_.post([this] { read_next_long(); });
}

void SharedReads::read_together(const Reads& reads) {
  const std::uint64_t seen = pool_.index();
  std::int64_t began = readers_.now_us();
  auto reader = pool_.borrow_reader();
  if (!reader) {
    for (const auto& read : reads) submit(read);
    return;
  }
  std::vector<const Query*> queries;
  for (const auto& read : reads) queries.push_back(&read->query);
  MutexLock lock(mutex_);
  const auto place = shared_reads_.emplace(shared_reads_.end(), deadline_at(began), reads);
  lock.unlock();
  bool is_lost = false;
  (*reader)->query_all(queries, [&](std::size_t i, Result<QueryResult> result) {
    const std::int64_t now = readers_.now_us();
    read_times_.record(queries[i]->sql, now - std::exchange(began, now));
    Result<QueryResponse> response = respond(*reads[i], seen, std::move(result));
    is_lost = is_lost || (!response && response.error().code == ErrorCode::node_unavailable);
    if (must_wait(response)) return read_later(reads[i]);
    may_change(response) ? submit(reads[i]) : reads[i]->answer(std::move(response));
  });
  if (!is_lost) pool_.give_back(std::move(*reader));
  const MutexLock again(mutex_);
  shared_reads_.erase(place);
}

void SharedReads::pass_on_late_reads(Deadline now) {
  Reads late;
  {
    const MutexLock lock(mutex_);
    for (auto& [began, reads] : shared_reads_) {
      if (now < began + kPatience) continue;
      const auto slow = std::ranges::find_if(reads, [](auto& read) { return !read->is_answered; });
      if (slow != reads.end()) late.insert(late.end(), slow + 1, reads.end());
      began = Deadline::max() - kPatience;
    }
  }
  for (auto& read : late) submit(std::move(read));
}

void SharedReads::end_expired_reads(Deadline now) {
  Reads expired;
  {
    const MutexLock lock(mutex_);
    for (auto* waiting : {&waiting_reads_, &long_reads_}) {
      std::erase_if(*waiting, [&](const auto& read) {
        if (read->deadline <= now) expired.push_back(read);
        return read->deadline <= now;
      });
    }
  }
  for (const auto& read : expired) read->answer(busy());
}

}  // namespace quorate
