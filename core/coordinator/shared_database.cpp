#include "core/coordinator/shared_database.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "base/util/guaranteed_callback.hpp"
#include "core/coordinator/shared_reads.hpp"
#include "core/coordinator/shared_writes.hpp"
#include "core/coordinator/stored_key.hpp"
#include "core/coordinator/table_renames.hpp"
#include "core/data/read_stamp.hpp"
#include "core/replica/query_stream.hpp"
#include "core/runtime/growing_pool.hpp"

namespace quorate {

namespace {
constexpr std::chrono::seconds kStartTime{30};
constexpr std::chrono::milliseconds kStartPause{200};
constexpr std::chrono::milliseconds kSweepTime{50};
constexpr std::chrono::seconds kLookTime{2};
constexpr const char* kNoNodes = "\"node\" is for databases that Quorate replicates itself.";
}  // namespace

struct SharedDatabase::Parts {
  Parts(Options given, std::unique_ptr<StorageEngine> first)
      : options(std::move(given)), pool(options, std::move(first)) {}

  void sweep() {
    const Deadline now = std::chrono::steady_clock::now();
    writes.sweep(now);
    reads.pass_on_late_reads(now);
    reads.end_expired_reads(now);
    streams.end_expired(to_us(now));
    pool.close_idle();
    readers.post_at(readers.now_us() + to_us(kSweepTime), [this] { sweep(); });
  }

  void watch() {
    servers.look();
    readers.post_at(readers.now_us() + to_us(kLookTime), [this] { watch(); });
  }

  const Options options;
  const std::shared_ptr<const Accounts> accounts = std::make_shared<const Accounts>();
  SessionPool pool;
  GrowingPool readers{
      {.name = "read", .threads = options.sessions, .most_replaced = options.sessions}};
  // Most of those that take this long wait for a lock, and begin again later.
  GrowingPool writers{{.name = "write",
                       .threads = options.sessions,
                       .patience = std::chrono::milliseconds(250),
                       .most_replaced = options.sessions,
                       .ended_at_once = options.sessions}};
  ServerSurvey servers{options, pool};
  SharedAttempts attempts{options, pool};
  SharedWrites writes{options, pool, attempts, writers};
  SharedReads reads{options, pool, servers, readers};
  QueryStreams streams{options.name,
                       std::bind_front(&StorageEngine::open_cursor, &pool.own_session()), readers,
                       options.limits};
};

SharedDatabase::SharedDatabase(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}

Result<std::unique_ptr<SharedDatabase>> SharedDatabase::open(Options options) {
  const auto try_to_open = [&given = options]() -> Result<std::unique_ptr<StorageEngine>> {
    Result<std::unique_ptr<StorageEngine>> session = given.open();
    if (!session || !given.mode) return session;
    if (auto checked = given.mode->check_setup(); !checked) return fail(checked);
    return session;
  };
  Result<std::unique_ptr<StorageEngine>> first = try_to_open();
  // It may be starting, too.
  const Deadline latest = std::chrono::steady_clock::now() + kStartTime;
  while (!first && is_retryable(first.error().code) && std::chrono::steady_clock::now() < latest) {
    if (!options.keeps_waiting(first.error()))
      return fail(ErrorCode::shutting_down, "Stopped while waiting for the database.");
    std::this_thread::sleep_for(kStartPause);
    first = try_to_open();
  }
  if (!first) return fail(first);
  auto parts = std::make_unique<Parts>(std::move(options), std::move(*first));
  parts->sweep();
  parts->watch();
  return std::unique_ptr<SharedDatabase>(new SharedDatabase(std::move(parts)));
}

SharedDatabase::~SharedDatabase() {
  stop({});
}

bool SharedDatabase::stop(std::chrono::milliseconds grace) {
  const bool is_done = parts_->writes.drain(std::chrono::steady_clock::now() + grace);
  parts_->streams.end_all(
      {.code = ErrorCode::shutting_down, .message = "The process is stopping."});
  parts_->readers.stop();
  parts_->writers.stop();
  return is_done;
}

void SharedDatabase::write(Transaction transaction, WriteOptions options,
                           Callback<WriteReceipt> done) {
  if (!renames_tables(transaction))
    return send_write(std::move(transaction), std::move(options), std::move(done));
  write_with_renames(*this, std::move(transaction), std::move(options),
                     std::bind_front(&SharedDatabase::send_write, this), std::move(done));
}

void SharedDatabase::send_write(Transaction transaction, WriteOptions options,
                                Callback<WriteReceipt> done) {
  transaction.rights = options.context.rights;
  if (transaction.id.empty()) transaction.id = new_transaction_id(parts_->writers, transaction);
  const ConsistencyMode mode = stronger(transaction.mode.value_or(known_mode()), known_mode());
  if (!parts_->options.mode && mode == ConsistencyMode::dual_write) {
    return done(fail(ErrorCode::malformed_request,
                     "For this database, \"mode\" needs a server that was started with --mode."));
  }
  transaction.mode = parts_->options.mode ? std::optional(mode) : std::nullopt;
  const auto is_repeated = [](const Statement& statement) {
    return statement.repetition.has_value();
  };
  if (transaction.checks_references_at_end ||
      (!is_step(transaction) && (is_continuation(transaction) ||
                                 std::ranges::any_of(transaction.statements, is_repeated)))) {
    return done(fail(ErrorCode::not_supported,
                     "For that, connect to the database itself: it can undo a transaction, and "
                     "defer constraints."));
  }
  if (transaction.key)
    transaction.key->key = stored_key(options.context.account(), std::move(transaction.key->key));
  parts_->writes.submit({.transaction = std::move(transaction),
                         .deadline = options.deadline,
                         .is_abandoned = options.context.is_abandoned,
                         .done = std::move(done)});
}

void SharedDatabase::find_key(std::string key, WriteOptions options, Callback<KeyState> done) {
  parts_->readers.post([this, key = stored_key(options.context.account(), std::move(key)),
                        done = GuaranteedCallback<KeyState>(std::move(done))]() mutable {
    auto session = parts_->pool.borrow_session();
    if (!session) return done(fail(session));
    Result<KeyState> state = parts_->attempts.state_of_key(**session, key);
    parts_->pool.give_back(std::move(*session));
    done(std::move(state));
  });
}

void SharedDatabase::query(Query query, ReadOptions options, Callback<QueryResponse> done) {
  if (!options.node.empty()) return done(fail(ErrorCode::malformed_request, kNoNodes));
  query.rights = options.context.rights;
  query.deadline = options.deadline;
  query.is_abandoned = options.context.is_abandoned;
  if (options.consistency == ReadConsistency::local) query.min_index = options.min_index;
  parts_->reads.submit(std::make_shared<SharedReads::PendingRead>(
      std::move(query), options.deadline, options.min_index,
      GuaranteedCallback<QueryResponse>(std::move(done))));
}

void SharedDatabase::open_stream(Query query, ReadOptions options,
                                 Callback<std::unique_ptr<QueryStream>> done) {
  if (!options.node.empty()) return done(fail(ErrorCode::malformed_request, kNoNodes));
  query.rights = options.context.rights;
  query.deadline = options.deadline;
  if (options.consistency == ReadConsistency::local) query.min_index = options.min_index;
  parts_->readers.post([this, query = std::move(query),
                        done = GuaranteedCallback<std::unique_ptr<QueryStream>>(std::move(
                            done))]() mutable { done(parts_->streams.open(std::move(query))); });
}

template <typename T>
void SharedDatabase::refuse(const char* what, Callback<T> done) const {
  done(fail(ErrorCode::not_supported, "Quorate does not replicate this database, so it cannot " +
                                          std::string(what) + ". " + parts_->options.own_tools));
}

void SharedDatabase::backup(std::filesystem::path, CopyKind, Callback<Position> done) {
  refuse("back it up", std::move(done));
}
void SharedDatabase::copy_before_restore(ReplacedDataWish, Callback<bool> done) {
  refuse("restore it", std::move(done));
}
void SharedDatabase::restore(RestoreRecord, WriteOptions, Callback<std::uint64_t> done) {
  refuse("restore it", std::move(done));
}
void SharedDatabase::set_mode(ConsistencyMode, WriteOptions, Callback<std::uint64_t> done) {
  refuse("change how it is replicated", std::move(done));
}
void SharedDatabase::set_accounts(const Accounts&, WriteOptions, Callback<std::uint64_t> done) {
  refuse("keep users for it", std::move(done));
}
void SharedDatabase::change_settings(SettingsChange, WriteOptions, Callback<std::uint64_t> done) {
  refuse("keep settings for it", std::move(done));
}
void SharedDatabase::verify(WriteOptions, Callback<VerifyReport> done) {
  refuse("compare its copies", std::move(done));
}
void SharedDatabase::transfer_leadership(NodeId, WriteOptions, Callback<std::uint64_t> done) {
  refuse("choose its leader", std::move(done));
}
void SharedDatabase::change_member(MemberCall, WriteOptions, Callback<std::uint64_t> done) {
  refuse("add or remove its servers", std::move(done));
}

void SharedDatabase::latest_accounts(Callback<std::shared_ptr<const Accounts>> done) {
  done(parts_->accounts);
}
std::shared_ptr<const Accounts> SharedDatabase::known_accounts() const {
  return parts_->accounts;
}

void SharedDatabase::status(WriteOptions, Callback<ClusterStatus> done) {
  parts_->readers.post([this, done = GuaranteedCallback<ClusterStatus>(std::move(done))]() mutable {
    parts_->servers.look();
    done(known_status());
  });
}

ConsistencyMode SharedDatabase::known_mode() const {
  return parts_->options.mode ? parts_->options.mode->mode() : ConsistencyMode::quorum;
}

ClusterStatus SharedDatabase::known_status() const {
  return parts_->servers.status(known_mode());
}

CoreCounts SharedDatabase::counts() const {
  return parts_->writes.counts();
}

std::uint64_t SharedDatabase::applied_index() const {
  return parts_->pool.index();
}

Result<void> SharedDatabase::check_ready() const {
  return parts_->servers.check_ready();
}

}  // namespace quorate
