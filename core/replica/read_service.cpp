#include "core/replica/read_service.hpp"

#include <algorithm>
#include <utility>

#include "base/util/error_reason.hpp"
#include "base/util/quoting.hpp"
#include "core/runtime/last_words.hpp"
#include "core/writing/culprit_watch.hpp"

namespace quorate {
namespace {

// A view has no rights of its own: those to its tables count.
bool may_read_view(Reader& reader, const Query& query, const std::string& view) {
  const auto read = reader.query({.sql = "SELECT * FROM " + quoted_name(view) + " LIMIT 0",
                                  .deadline = query.deadline,
                                  .rights = query.rights});
  return read || read.error().code != ErrorCode::not_permitted;
}

// Removes the tables that the client may not read. Error: not_permitted, if it has asked for one of
// them.
Result<void> keep_readable(Reader& reader, SchemaDescription& schema, const Query& query) {
  if (!query.rights) return {};
  const std::size_t removed = std::erase_if(schema.tables, [&](const TableDescription& table) {
    return table.kind == TableDescription::Kind::view ? !may_read_view(reader, query, table.name)
                                                      : query.rights->on(table.name) < Access::read;
  });
  for (TableDescription& table : schema.tables) {
    for (ColumnDescription& column : table.columns) {
      if (query.rights->on(column.references_table) < Access::read) column.references_table.clear();
    }
  }
  if (removed == 0 || query.sql.empty()) return {};
  return fail(ErrorCode::not_permitted, "You may not read the table " + query.sql + ".");
}

Result<QueryResult> read_history_with(Reader& reader, const Query& query) {
  const Result<HistoryQuery> asked = history_query_in(query);
  if (!asked) return fail(asked);
  Result<HistoryPage> page = reader.read_history(*asked);
  if (!page) return fail(page);
  return to_rows(std::move(*page));
}

Result<QueryResult> read_with(Reader& reader, const Query& query) {
  if (query.kind == QueryKind::statement) return reader.query(query);
  if (query.kind == QueryKind::history) return read_history_with(reader, query);
  if (query.kind == QueryKind::pages) return reader.read_pages(query);
  if (query.kind == QueryKind::volume) return reader.read_volume(query);
  Result<SchemaDescription> schema = reader.describe_tables(query.sql, query.deadline);
  if (!schema) return fail(schema);
  if (auto permitted = keep_readable(reader, *schema, query); !permitted) return fail(permitted);
  return to_rows(*schema, query);
}

std::optional<Result<QueryResult>> read_at_once_with(Reader& reader, const Query& query) {
  if (query.kind == QueryKind::statement) return reader.try_fast_query(query);
  if (query.kind != QueryKind::schema) return std::nullopt;
  std::optional<SchemaDescription> schema = reader.try_cached_description(query.sql);
  if (!schema || !keep_readable(reader, *schema, query)) return std::nullopt;
  return to_rows(*schema, query);
}

// Only the lane has stopped, for example to put restored content in place. The process may go on.
Error interrupted() {
  return {.code = ErrorCode::node_unavailable,
          .message = "The node stopped before the query was done. Retry shortly.",
          .reason = ErrorReason::database_not_open};
}

template <typename T>
bool met_wrong_page(const Result<T>& answer) {
  return !answer && answer.error().code == ErrorCode::quarantined;
}

constexpr std::int64_t kCopyPatienceUs = 1'000'000;
// Limited because each one has its own page cache.
constexpr std::size_t kMaxIdleReaders = 16;

}  // namespace

Error stale_read(const NodeId& node, Index applied, Index wanted, bool is_disk_full) {
  return {.code = ErrorCode::stale_read,
          .message = "Node " + node + " has applied index " + std::to_string(applied) +
                     " and did not reach " + std::to_string(wanted) + " in time." +
                     (is_disk_full ? " Its disk is full. Free some disk space." : "")};
}

ReadService::ReadService(const NodeRuntime& node, const NodeAccounts& accounts,
                         const NodeHealth& health, const StallWatch& stall_watch,
                         EngineFiles& files, EngineReads& engine_reads, SnapshotSource* source,
                         const ReplicaProgress& progress, ReplicaVerifier& verifier)
    : node_(node),
      accounts_(accounts),
      health_(health),
      stall_watch_(stall_watch),
      files_(files),
      engine_reads_(engine_reads),
      progress_(progress),
      verifier_(verifier),
      snapshot_streamer_(node, engine_reads, source, progress, verifier),
      streams_(node.id(), std::bind_front(&EngineReads::open_cursor, &engine_reads), node.readers(),
               node.limits(), [&verifier](const Error& error) { verifier.suspect_copy(error); }) {}

Index ReadService::known_to_clients(Index min_index) const {
  if (!node_.keeps(Rule::read_what_was_answered)) return min_index;
  return std::max<Index>({min_index, progress_.answered_index, progress_.deferred.note_read()});
}

template <typename T>
void ReadService::read_when_applied(Index min_index, std::int64_t deadline_us,
                                    Result<T> (ReadService::*read)(Query&), Query query,
                                    Done<T> done) {
  if (queries_waiting_.fetch_add(1) >= node_.limits().waiting_reads) {
    --queries_waiting_;
    return done(fail(ErrorCode::overloaded, "Too many reads are waiting. Retry shortly."));
  }
  auto counted = [this, done = std::move(done)](Result<T> answer) mutable {
    --queries_waiting_;
    done(std::move(answer));
  };
  when_applied(known_to_clients(min_index), deadline_us,
               [this, read, query = std::move(query),
                done = std::move(counted)](Result<void> reached) mutable {
                 if (!reached) return done(fail(reached));
                 node_.readers().post(
                     [this, read, query = std::move(query), done = std::move(done)]() mutable {
                       const auto may = accounts_.decide(query.rights, query.login);
                       if (!may) return done(fail(may));
                       Result<T> answer = [&] {
                         const LastWords words([&] { done(fail(crashed(node_.id()))); });
                         return (this->*read)(query);
                       }();
                       if (!answer) verifier_.suspect_copy(answer.error());
                       done(std::move(answer));
                     });
               });
}

void ReadService::query(Query query, Index min_index, std::int64_t deadline_us,
                        Done<QueryResponse> done) {
  read_when_applied(min_index, deadline_us, &ReadService::run_query, std::move(query),
                    std::move(done));
}

std::optional<Result<QueryResponse>> ReadService::try_fast_query(const Query& query,
                                                                 Index min_index) {
  if (!stall_watch_.responds() || progress_.applied_index < known_to_clients(min_index) ||
      !query.others.empty() || query.moment != 0 || query.as_of ||
      !query_times_.is_short(query.sql))
    return std::nullopt;
  if (query.login && query.login->accounts_version < accounts_.version()) return std::nullopt;
  std::unique_ptr<Reader> reader = take_idle_reader(std::this_thread::get_id());
  if (!reader) return std::nullopt;
  const std::int64_t begin = node_.readers().now_us();
  std::optional<Result<QueryResult>> result = read_at_once_with(*reader, query);
  if (result) query_times_.record(query.sql, node_.readers().now_us() - begin);
  give_back_reader(std::move(reader));
  if (!result || met_wrong_page(*result)) return std::nullopt;
  if (!*result) verifier_.suspect_copy(result->error());
  if (!*result) return std::unexpected(std::move(result->error()));
  return QueryResponse{.result = std::move(**result), .node = node_.id()};
}

void ReadService::open_stream(Query query, Index min_index, std::int64_t deadline_us,
                              Done<std::unique_ptr<QueryStream>> done) {
  read_when_applied(min_index, deadline_us, &ReadService::begin_stream, std::move(query),
                    std::move(done));
}

void ReadService::backup(std::filesystem::path target, CopyKind kind, Done<Position> done) {
  if (auto agreed = verifier_.check_undisputed(); !agreed) return done(fail(agreed));
  auto copy = [this, kind, target = std::move(target), done = std::move(done)]() mutable {
    auto copied = kind == CopyKind::plain ? files_.backup(target) : files_.snapshot(target);
    if (!copied && kind == CopyKind::plain) verifier_.suspect_copy(copied.error());
    if (!copied && kind != CopyKind::plain) verifier_.note_failed_check(copied.error());
    done(std::move(copied));
  };
  // Whether or not it gets there in time, the copy says up to where it goes.
  when_applied(known_to_clients(0), node_.now_us() + kCopyPatienceUs,
               [this, copy = std::move(copy)](const Result<void>& reached) mutable {
                 // After any other error, the replica is about to be closed.
                 if (reached || reached.error().code == ErrorCode::stale_read)
                   node_.readers().post(std::move(copy));
               });
}

void ReadService::stream_snapshot(const std::shared_ptr<SnapshotPipe>& pipe, bool yields) {
  if (auto agreed = verifier_.check_undisputed(); !agreed) return pipe->end(agreed);
  when_applied(progress_.deferred.note_read(), node_.now_us() + kCopyPatienceUs,
               [this, pipe, yields](const Result<void>& reached) {
                 if (!reached && reached.error().code != ErrorCode::stale_read)
                   return pipe->end(reached);
                 snapshot_streamer_.start(pipe, yields);
               });
}

void ReadService::when_applied(Index index, std::int64_t deadline_us, Done<void> then) {
  if (progress_.applied_index < index) {
    const std::lock_guard lock(waiters_mutex_);
    // The index may have been applied in between. wake() takes the same lock after the index has
    // moved.
    if (progress_.applied_index < index) {
      waiters_.emplace(index, Waiter{.deadline_us = deadline_us, .then = std::move(then)});
      progress_.deferred.note_read();
      return;
    }
  }
  then({});
}

void ReadService::wake() {
  std::vector<Waiter> ready;
  {
    const std::lock_guard lock(waiters_mutex_);
    const auto end = waiters_.upper_bound(progress_.applied_index);
    for (auto waiter = waiters_.begin(); waiter != end; ++waiter)
      ready.push_back(std::move(waiter->second));
    waiters_.erase(waiters_.begin(), end);
    if (!waiters_.empty()) progress_.deferred.note_read();
  }
  for (Waiter& waiter : ready) waiter.then({});
}

void ReadService::expire(std::int64_t now_us, bool is_disk_full) {
  std::vector<std::pair<Index, Waiter>> late;
  {
    const std::lock_guard lock(waiters_mutex_);
    for (auto waiter = waiters_.begin(); waiter != waiters_.end();) {
      const bool due = waiter->second.deadline_us <= now_us || !health_.is_running();
      if (due) late.emplace_back(waiter->first, std::move(waiter->second));
      waiter = due ? waiters_.erase(waiter) : std::next(waiter);
    }
  }
  for (auto& [index, waiter] : late) {
    waiter.then(fail(waiter.deadline_us > now_us
                         ? interrupted()
                         : stale_read(node_.id(), progress_.applied_index, index, is_disk_full)));
  }
  copy_before_restore_.expire(now_us);
  snapshot_streamer_.expire(now_us, is_disk_full);
  streams_.end_expired(now_us, is_disk_full);
  is_disk_full || engine_reads_.is_held_up_by_readers() ? moments_.drop_all()
                                                        : moments_.drop_idle(now_us);
}

void ReadService::close_spare_readers() {
  const std::lock_guard lock(readers_mutex_);
  if (idle_readers_.size() > 1) idle_readers_.erase(idle_readers_.begin(), idle_readers_.end() - 1);
}

void ReadService::end_moment(std::uint64_t moment) {
  give_back_pinned(moments_.end(moment));
}

void ReadService::give_back_pinned(std::unique_ptr<Reader> reader) {
  if (!reader) return;
  reader->unpin();
  give_back_reader(std::move(reader));
}

void ReadService::fail_all() {
  for (auto& [index, waiter] : std::exchange(waiters_, {})) waiter.then(fail(interrupted()));
}

Result<QueryResponse> ReadService::run_query(Query& query) {
  auto reader = query.moment == 0 ? borrow_reader() : borrow_pinned(query.moment);
  if (!reader) return fail(reader);
  const std::int64_t begin = node_.readers().now_us();
  query.deadline =
      std::min(query.deadline, deadline_at(begin + to_us(node_.limits().statement_time)));
  auto result = read_with(**reader, query);
  query_times_.record(query.sql, node_.readers().now_us() - begin);
  query.moment == 0
      ? give_back_reader(std::move(*reader))
      : give_back_pinned(moments_.keep(query.moment, std::move(*reader), node_.readers().now_us()));
  if (!result && result.error().code == ErrorCode::shutting_down) return fail(interrupted());
  if (!result) return fail(result);
  return QueryResponse{.result = std::move(*result), .node = node_.id()};
}

// Prefers the one that the thread has used last, whose memory is still in its core's cache.
// Without one, takes the latest.
std::unique_ptr<Reader> ReadService::take_idle_reader(std::thread::id thread) {
  const std::lock_guard lock(readers_mutex_);
  if (idle_readers_.empty()) return nullptr;
  auto idle = std::ranges::find(idle_readers_, thread, &IdleReader::last_used_by);
  if (idle == idle_readers_.end()) --idle;
  auto reader = std::move(idle->reader);
  idle_readers_.erase(idle);
  return reader;
}

Result<std::unique_ptr<Reader>> ReadService::borrow_reader() {
  // The latest has probably just failed to run this query fast, and has to get to know it.
  if (auto idle = take_idle_reader({})) return idle;
  return engine_reads_.open_reader();
}

Result<std::unique_ptr<Reader>> ReadService::borrow_pinned(std::uint64_t moment) {
  if (auto kept = moments_.take(moment)) return kept;
  Result<std::unique_ptr<Reader>> reader = borrow_reader();
  if (!reader) return reader;
  if (auto pinned = (*reader)->pin(); !pinned) return fail(pinned);
  return reader;
}

void ReadService::give_back_reader(std::unique_ptr<Reader> reader) {
  const std::lock_guard lock(readers_mutex_);
  if (idle_readers_.size() < kMaxIdleReaders)
    idle_readers_.push_back({std::move(reader), std::this_thread::get_id()});
}

}  // namespace quorate
