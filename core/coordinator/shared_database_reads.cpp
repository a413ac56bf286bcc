#include <algorithm>
#include <thread>
#include <utility>

#include "base/util/backoff.hpp"
#include "core/coordinator/shared_database_impl.hpp"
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

bool SharedDatabase::Impl::may_share(const PendingRead& read) const {
  return !read.has_begun && read.query.kind == QueryKind::statement && read.query.others.empty() &&
         read_times.is_short(read.query.sql);
}

void SharedDatabase::Impl::submit(std::shared_ptr<PendingRead> read) {
  std::unique_lock lock(reads_mutex);
  if (waiting_reads.size() >= options.limits.waiting_reads) {
    lock.unlock();
    return read->answer(fail(ErrorCode::overloaded, "Too many reads are waiting. Retry shortly."));
  }
  const bool is_expected = may_share(*read) && waiting_reads.size() < read_tasks * kReadsAtOnce;
  waiting_reads.push_back(std::move(read));
  if (is_expected) return;
  ++read_tasks;
  readers.post([this] { read_next(); });
}

void SharedDatabase::Impl::read_next() {
  Reads taken;
  bool needs_others = false;
  const Deadline now = std::chrono::steady_clock::now();
  {
    const std::lock_guard lock(reads_mutex);
    --read_tasks;
    bool may_continue = true;
    while (may_continue && !waiting_reads.empty() && taken.size() < kReadsAtOnce) {
      may_continue = may_share(*waiting_reads.front());
      if (!may_continue && !taken.empty()) break;
      taken.push_back(std::move(waiting_reads.front()));
      waiting_reads.pop_front();
    }
    for (const auto& read : taken) {
      if (!std::exchange(read->has_begun, true))
        read->query.deadline = std::min(read->deadline, now + *options.limits.statement_time);
    }
    needs_others = waiting_reads.size() > read_tasks * kReadsAtOnce;
    read_tasks += needs_others ? 1 : 0;
  }
  if (needs_others) readers.post([this] { read_next(); });
  std::erase_if(taken, [now](const auto& read) {
    if (now < read->query.deadline) return false;
    read->answer(busy());
    return true;
  });
  if (taken.size() == 1) read_alone(taken.front());
  if (taken.size() > 1) read_together(taken);
}

Result<QueryResponse> SharedDatabase::Impl::respond(const PendingRead& read, std::uint64_t seen,
                                                    Result<QueryResult> result) {
  if (!result) return fail(result);
  // The leader has shown everything that was known to be committed before.
  if (!read.query.min_index) result->index = std::max(result->index, seen);
  note({.index = result->index});
  if (result->index < read.min_index) {
    return fail(ErrorCode::stale_read,
                "No server has reached index " + std::to_string(read.min_index) + " yet.");
  }
  return QueryResponse{.result = std::move(*result), .node = options.name};
}

void SharedDatabase::Impl::read_alone(const std::shared_ptr<PendingRead>& pending) {
  PendingRead& read = *pending;
  std::chrono::milliseconds pause = kSharedReadBackoff.first;
  std::optional<Error> problem;
  while (true) {
    const std::uint64_t seen = index;
    const Deadline began = std::chrono::steady_clock::now();
    Result<std::unique_ptr<Reader>> reader = borrow_reader();
    Result<QueryResponse> response =
        respond(read, seen, reader ? read_with(**reader, read.query, seen) : fail(reader));
    const Deadline ended = std::chrono::steady_clock::now();
    read_times.record(read.query.sql, to_us(ended) - to_us(began));
    const bool is_lost = !response && response.error().code == ErrorCode::node_unavailable;
    if (reader && !is_lost) give_back(std::move(*reader));
    if (must_wait(response)) return read_later(pending);
    // There was no time for another attempt.
    if (!response && response.error().code == ErrorCode::statement_timeout && problem)
      response = fail(std::move(*problem));
    if (!may_change(response) || ended + pause >= read.query.deadline)
      return read.answer(std::move(response));
    problem = std::move(response.error());
    // Others may have written more than is known here.
    if (!is_lost) look_at_servers();
    std::this_thread::sleep_for(pause);
    pause = kSharedReadBackoff.after(pause);
  }
}

void SharedDatabase::Impl::read_later(const std::shared_ptr<PendingRead>& read) {
  if (read->is_answered) return;
  // Somebody else may still look at `read`.
  const auto again = std::make_shared<PendingRead>(
      read->query, read->deadline, read->min_index,
      GuaranteedCallback<QueryResponse>(
          [read](Result<QueryResponse> response) { read->answer(std::move(response)); }));
  const std::lock_guard lock(reads_mutex);
  long_reads.push_back(again);
  if (long_readers >= options.sessions / 2) return;
  ++long_readers;
  readers.post([this] { read_next_long(); });
}

void SharedDatabase::Impl::read_next_long() {
  const TaskRunsToEnd unhurried;
  std::unique_lock lock(reads_mutex);
  if (!long_reads.empty()) {
    const std::shared_ptr<PendingRead> next = std::move(long_reads.front());
    long_reads.pop_front();
    lock.unlock();
    next->query.deadline =
        std::min(next->deadline, std::chrono::steady_clock::now() + *options.limits.statement_time);
    read_alone(next);
    lock.lock();
  }
  if (long_reads.empty())
    --long_readers;
  else
    readers.post([this] { read_next_long(); });
}

void SharedDatabase::Impl::read_together(const Reads& reads) {
  const std::uint64_t seen = index;
  std::int64_t began = readers.now_us();
  auto reader = borrow_reader();
  if (!reader) {
    for (const auto& read : reads) submit(read);
    return;
  }
  std::vector<const Query*> queries;
  for (const auto& read : reads) queries.push_back(&read->query);
  std::unique_lock lock(reads_mutex);
  const auto place = shared_reads.emplace(shared_reads.end(), deadline_at(began), reads);
  lock.unlock();
  bool is_lost = false;
  (*reader)->query_all(queries, [&](std::size_t i, Result<QueryResult> result) {
    const std::int64_t now = readers.now_us();
    read_times.record(queries[i]->sql, now - std::exchange(began, now));
    Result<QueryResponse> response = respond(*reads[i], seen, std::move(result));
    is_lost = is_lost || (!response && response.error().code == ErrorCode::node_unavailable);
    if (must_wait(response)) return read_later(reads[i]);
    may_change(response) ? submit(reads[i]) : reads[i]->answer(std::move(response));
  });
  if (!is_lost) give_back(std::move(*reader));
  lock.lock();
  shared_reads.erase(place);
}

void SharedDatabase::Impl::pass_on_late_reads(Deadline now) {
  Reads late;
  {
    const std::lock_guard lock(reads_mutex);
    for (auto& [began, reads] : shared_reads) {
      if (now < began + kPatience) continue;
      const auto slow = std::ranges::find_if(reads, [](auto& read) { return !read->is_answered; });
      if (slow != reads.end()) late.insert(late.end(), slow + 1, reads.end());
      began = Deadline::max() - kPatience;
    }
  }
  for (auto& read : late) submit(std::move(read));
}

void SharedDatabase::Impl::end_expired_reads(Deadline now) {
  Reads expired;
  {
    const std::lock_guard lock(reads_mutex);
    for (auto* waiting : {&waiting_reads, &long_reads}) {
      std::erase_if(*waiting, [&](const auto& read) {
        if (read->deadline <= now) expired.push_back(read);
        return read->deadline <= now;
      });
    }
  }
  for (const auto& read : expired) read->answer(busy());
}

}  // namespace quorate
