#include "core/coordinator/shared_database.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "base/util/guaranteed_callback.hpp"
#include "core/coordinator/shared_database_impl.hpp"
#include "core/coordinator/stored_key.hpp"
#include "core/coordinator/table_renames.hpp"
#include "core/data/read_stamp.hpp"

namespace quorate {

namespace {
constexpr std::chrono::seconds kStartTime{30};
constexpr std::chrono::milliseconds kStartPause{200};
constexpr const char* kNoNodes = "\"node\" is for databases that Quorate replicates itself.";
}  // namespace

SharedDatabase::SharedDatabase(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Result<std::unique_ptr<SharedDatabase>> SharedDatabase::open(Options options) {
  auto impl = std::make_unique<Impl>(std::move(options));
  const auto try_to_open = [&given = impl->options]() -> Result<std::unique_ptr<StorageEngine>> {
    Result<std::unique_ptr<StorageEngine>> session = given.open();
    if (!session || !given.mode) return session;
    if (auto checked = given.mode->check_setup(); !checked) return fail(checked);
    return session;
  };
  Result<std::unique_ptr<StorageEngine>> first = try_to_open();
  // It may be starting, too.
  const Deadline latest = std::chrono::steady_clock::now() + kStartTime;
  while (!first && is_retryable(first.error().code) && std::chrono::steady_clock::now() < latest) {
    if (!impl->options.keeps_waiting(first.error()))
      return fail(ErrorCode::shutting_down, "Stopped while waiting for the database.");
    std::this_thread::sleep_for(kStartPause);
    first = try_to_open();
  }
  if (!first) return fail(first);
  impl->note((*first)->get_version());
  impl->streaming = std::move(*first);
  impl->streams = std::make_unique<QueryStreams>(
      impl->options.name, std::bind_front(&StorageEngine::open_cursor, impl->streaming.get()),
      impl->readers, impl->options.limits);
  impl->sweep();
  impl->watch();
  return std::unique_ptr<SharedDatabase>(new SharedDatabase(std::move(impl)));
}

SharedDatabase::~SharedDatabase() {
  stop({});
}

bool SharedDatabase::stop(std::chrono::milliseconds grace) {
  bool is_done = false;
  {
    std::unique_lock lock(impl_->queue_mutex);
    impl_->is_stopping = true;
    is_done = impl_->all_answered.wait_for(lock, grace, [this] { return impl_->outstanding == 0; });
  }
  impl_->streams->end_all(
      {.code = ErrorCode::shutting_down, .message = "The process is stopping."});
  impl_->readers.stop();
  impl_->writers.stop();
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
  if (transaction.id.empty()) {
    const Digest id{.high = impl_->writers.random(), .low = impl_->writers.random()};
    transaction.id = to_string(transaction.key ? with_read_stamp(id, options.context.rights) : id);
  }
  const ConsistencyMode mode = stronger(transaction.mode.value_or(known_mode()), known_mode());
  if (!impl_->options.mode && mode == ConsistencyMode::dual_write) {
    return done(fail(ErrorCode::malformed_request,
                     "For this database, \"mode\" needs a server that was started with --mode."));
  }
  transaction.mode = impl_->options.mode ? std::optional(mode) : std::nullopt;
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
  transaction.rights = options.context.rights;
  if (transaction.key)
    transaction.key->key = stored_key(options.context.account(), std::move(transaction.key->key));
  impl_->submit({.transaction = std::move(transaction),
                 .deadline = options.deadline,
                 .is_abandoned = options.context.is_abandoned,
                 .done = std::move(done)});
}

void SharedDatabase::find_key(std::string key, WriteOptions options, Callback<KeyState> done) {
  impl_->readers.post([this, key = stored_key(options.context.account(), std::move(key)),
                       done = GuaranteedCallback<KeyState>(std::move(done))]() mutable {
    auto session = impl_->borrow_session();
    if (!session) return done(fail(session));
    Result<KeyState> state = impl_->state_of_key(**session, key);
    impl_->give_back(std::move(*session));
    done(std::move(state));
  });
}

void SharedDatabase::query(Query query, ReadOptions options, Callback<QueryResponse> done) {
  if (!options.node.empty()) return done(fail(ErrorCode::malformed_request, kNoNodes));
  query.rights = options.context.rights;
  query.deadline = options.deadline;
  query.is_abandoned = options.context.is_abandoned;
  if (options.consistency == ReadConsistency::local) query.min_index = options.min_index;
  impl_->submit(
      std::make_shared<Impl::PendingRead>(std::move(query), options.deadline, options.min_index,
                                          GuaranteedCallback<QueryResponse>(std::move(done))));
}

void SharedDatabase::open_stream(Query query, ReadOptions options,
                                 Callback<std::unique_ptr<QueryStream>> done) {
  if (!options.node.empty()) return done(fail(ErrorCode::malformed_request, kNoNodes));
  query.rights = options.context.rights;
  query.deadline = options.deadline;
  if (options.consistency == ReadConsistency::local) query.min_index = options.min_index;
  impl_->readers.post([this, query = std::move(query),
                       done = GuaranteedCallback<std::unique_ptr<QueryStream>>(std::move(
                           done))]() mutable { done(impl_->streams->open(std::move(query))); });
}

void SharedDatabase::backup(std::filesystem::path, CopyKind, Callback<Position> done) {
  impl_->refuse("back it up", std::move(done));
}
void SharedDatabase::copy_before_restore(ReplacedDataWish, Callback<bool> done) {
  impl_->refuse("restore it", std::move(done));
}
void SharedDatabase::restore(RestoreRecord, WriteOptions, Callback<std::uint64_t> done) {
  impl_->refuse("restore it", std::move(done));
}
void SharedDatabase::set_mode(ConsistencyMode, WriteOptions, Callback<std::uint64_t> done) {
  impl_->refuse("change how it is replicated", std::move(done));
}
void SharedDatabase::set_accounts(const Accounts&, WriteOptions, Callback<std::uint64_t> done) {
  impl_->refuse("keep users for it", std::move(done));
}
void SharedDatabase::change_settings(SettingsChange, WriteOptions, Callback<std::uint64_t> done) {
  impl_->refuse("keep settings for it", std::move(done));
}
void SharedDatabase::verify(WriteOptions, Callback<VerifyReport> done) {
  impl_->refuse("compare its copies", std::move(done));
}
void SharedDatabase::transfer_leadership(NodeId, WriteOptions, Callback<std::uint64_t> done) {
  impl_->refuse("choose its leader", std::move(done));
}
void SharedDatabase::change_member(MemberCall, WriteOptions, Callback<std::uint64_t> done) {
  impl_->refuse("add or remove its servers", std::move(done));
}

void SharedDatabase::latest_accounts(Callback<std::shared_ptr<const Accounts>> done) {
  done(impl_->accounts);
}
std::shared_ptr<const Accounts> SharedDatabase::known_accounts() const {
  return impl_->accounts;
}

void SharedDatabase::status(WriteOptions, Callback<ClusterStatus> done) {
  impl_->readers.post([this, done = GuaranteedCallback<ClusterStatus>(std::move(done))]() mutable {
    impl_->look_at_servers();
    done(known_status());
  });
}

ConsistencyMode SharedDatabase::known_mode() const {
  return impl_->options.mode ? impl_->options.mode->mode() : ConsistencyMode::quorum;
}

ClusterStatus SharedDatabase::known_status() const {
  ClusterStatus status{.mode = known_mode(),
                       .term = impl_->term,
                       .commit_index = impl_->index,
                       .source = impl_->options.name};
  const std::lock_guard lock(impl_->servers_mutex);
  for (const DatabaseServer& server : impl_->servers) {
    if (server.is_leader) status.leader = server.name;
    const std::uint64_t index = server.is_leader ? status.commit_index : server.applied_index;
    status.nodes.push_back({.id = server.name,
                            .role = server.is_leader ? "leader" : "follower",
                            .state = server.is_running ? "running" : "catching_up",
                            .detail = server.detail,
                            .engine = impl_->options.name,
                            .engine_version = impl_->streaming->version(),
                            .match_index = index,
                            .applied_index = index,
                            .lag = std::max(status.commit_index, index) - index});
    if (!server.is_leader || impl_->shortfall.empty()) continue;
    std::string& detail = status.nodes.back().detail;
    detail += (detail.empty() ? "" : " ") + ("Writes are refused: " + impl_->shortfall);
    status.write_refusal = {.code = ErrorCode::node_unavailable, .message = impl_->shortfall};
  }
  for (const std::string& name : impl_->missing_servers) {
    // It is listed already if it catches up.
    if (std::ranges::find(status.nodes, name, &NodeStatus::id) != status.nodes.end()) continue;
    status.nodes.push_back({.id = name,
                            .role = "follower",
                            .state = "unreachable",
                            .detail = "It does not follow the leader.",
                            .engine = impl_->options.name});
  }
  return status;
}

CoreCounts SharedDatabase::counts() const {
  CoreCounts counts{.decided = impl_->decided};
  for (std::size_t i = 0; i < kErrorCodes; ++i) counts.refused[i] = impl_->refused[i];
  return counts;
}

std::uint64_t SharedDatabase::applied_index() const {
  return impl_->index;
}

Result<void> SharedDatabase::check_ready() const {
  const std::lock_guard lock(impl_->servers_mutex);
  if (impl_->health && std::chrono::steady_clock::now() > impl_->look_due)
    return fail(ErrorCode::node_unavailable, "The database, or its pooler, does not answer.");
  return impl_->health;
}

}  // namespace quorate
