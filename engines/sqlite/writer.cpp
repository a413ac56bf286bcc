#include "engines/sqlite/writer.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <utility>

#include "core/transaction_time.hpp"
#include "engines/sqlite/sqlite_error.hpp"

namespace quorate {
namespace {

// How often a batch is prepared again because a transaction has ended the whole write transaction.
// After that, those behind the last such one are left for the next batch, so that clients cannot
// make a batch more expensive by filling it with them.
constexpr int kMaxRestarts = 16;

// A savepoint is expensive for a small transaction, and only one that fails needs it. So a batch
// first runs without savepoints, and again with them if a transaction has failed. This many batches
// after it also run with savepoints, because failures rarely come alone.
constexpr int kBatchesInSavepoints = 64;

// SQLite's own limit.
constexpr std::int64_t kMostPages = 4'294'967'294;
// More than what a commit adds of Quorate's own, apart from outcomes.
constexpr std::size_t kCommitBytes = 4UL * 1024 * 1024;

// How long save_space() has an effect. It is called repeatedly while space is short.
constexpr std::chrono::seconds kSavingTime{2};

std::uint64_t status_of(sqlite3* database, int counter, bool resets = false) {
  int value = 0;
  int highest = 0;
  sqlite3_db_status(database, counter, &value, &highest, resets ? 1 : 0);
  return static_cast<unsigned>(value);
}

}  // namespace

Writer::Writer(const std::filesystem::path& file, Role role)
    : role_(role),
      connection_(file, role == Role::runs ? Connection::Access::write : Connection::Access::apply),
      log_(connection_),
      begin_(connection_.database(), "BEGIN IMMEDIATE"),
      commit_(connection_.database(), "COMMIT"),
      page_count_(connection_.database(), "PRAGMA page_count"),
      page_bytes_(connection_.database().execAndGet("PRAGMA page_size").getInt64()),
      most_pages_(kMostPages),
      secure_delete_(connection_.database().execAndGet("PRAGMA secure_delete").getInt()) {
  // SQLite opens the log at the first read.
  connection_.database().execAndGet("PRAGMA schema_version");
  others_commits_ = log_.count_others_commits();
  log_.take_restart();
  add_missing_columns(connection_.database());
  log_base_ = load_log_base(connection_.database());
  if (std::optional<ClusterMeta> meta = load_meta(connection_.database()))
    use_meta(std::move(*meta));
}

void Writer::use_meta(ClusterMeta meta) {
  meta_ = std::move(meta);
  // Statistics are local to each node. But a view may refer to their table, and definitions fail if
  // it is missing.
  if (!connection_.database().tableExists("sqlite_stat1"))
    connection_.database().exec("ANALYZE sqlite_schema");
  if (role_ == Role::runs && !runner_) runner_ = std::make_unique<TransactionRunner>(connection_);
  if (role_ == Role::applies && !applier_)
    applier_ = std::make_unique<ChangeApplier>(connection_.database());
  if (!meta_update_) meta_update_ = std::make_unique<MetaUpdate>(connection_.database());
  if (!keys_) keys_ = std::make_unique<ClusterKeys>(connection_.database());
}

Result<void> Writer::check_unchanged() {
  if (!quarantined_) quarantined_ = log_.count_others_commits() != others_commits_;
  if (!quarantined_) return {};
  return fail(ErrorCode::quarantined,
              "Another program has changed the database file, or put back an old one, so this "
              "node's content is not trusted any more. It must be restored from a snapshot.");
}

void Writer::check_file_is_current(const std::filesystem::path& file) {
  const std::optional<std::uint64_t> there = applied_without_log(file);
  if (!there || *there >= log_base_) return;
  quarantined_ = true;
  // Whoever opens the database next is told by the node's own marker.
  connection_.database().exec("UPDATE _cluster_meta SET log_base = 0");
  log_base_ = 0;
}

Result<void> Writer::begin() {
  if (saves_space_until_ && std::chrono::steady_clock::now() > *saves_space_until_) {
    saves_space_until_.reset();
    overwrite_deleted(true);
  }
  run_once(begin_);
  status_of(connection_.handle(), SQLITE_DBSTATUS_CACHE_WRITE, true);
  Result<void> unchanged = check_unchanged();
  if (!unchanged) rollback();
  if (runner_) runner_->capture().begin();
  if (applier_) applier_->begin();
  changes_digest_.reset();
  has_changes_ = false;
  has_all_changes_ = false;
  return unchanged;
}

Result<void> Writer::execute(const std::string& sql) {
  if (held_) return fail(ErrorCode::internal, "A batch is prepared; nothing else can be executed.");
  Result<void> done = guarded([&]() -> Result<void> {
    if (auto begun = begin(); !begun) return begun;
    connection_.database().exec(sql);
    run_once(commit_);
    if (runner_) runner_->look_for_virtual_tables();
    return log_.maintain();
  });
  if (!done) rollback();
  return done;
}

Result<void> Writer::write_meta(const ClusterMeta& meta) {
  if (held_) return fail(ErrorCode::internal, "A batch is prepared; the meta cannot be replaced.");
  Result<void> done = guarded([&]() -> Result<void> {
    if (auto begun = begin(); !begun) return begun;
    store_meta(connection_.database(), meta);
    run_once(commit_);
    use_meta(meta);
    return log_.sync();
  });
  if (!done) rollback();
  return done;
}

Result<BatchOutcome> Writer::prepare(const Batch& batch, const PrepareLimits& limits) {
  if (held_ || !meta_)
    return fail(ErrorCode::internal, "prepare() needs a meta, and nothing held.");
  if (auto begun = guarded([&] { return begin(); }); !begun) return fail(begun);
  if (limits.growth_bytes == 0) save_space();
  bool writes_too_much = false;
  Result<BatchOutcome> outcome = guarded([&]() -> Result<BatchOutcome> {
    limit_growth(limits.growth_bytes);
    auto done = run_batch(batch, limits);
    const Result<void> written = done ? check_written(limits) : Result<void>{};
    writes_too_much = !written && written.error().code == ErrorCode::disk_full;
    if (!written) return fail(written);
    return done;
  });
  held_ = outcome.has_value();
  has_all_changes_ = batch.empty();
  if (held_) return outcome;
  rollback();
  // The next attempt may fit into the space that the log has.
  if (outcome.error().code == ErrorCode::disk_full && log_.is_large()) {
    if (auto shrunk = guarded([this] { return log_.shrink(); }); !shrunk) return fail(shrunk);
  }
  const bool overwrites = secure_delete_ != 0 && !saves_space_until_;
  if (!writes_too_much || !overwrites) return outcome;
  // A deletion may fit if the pages that it frees are left as they are.
  save_space();
  return prepare(batch, limits);
}

Result<std::optional<BatchOutcome>> Writer::extend(const Batch& more, const PrepareLimits& limits) {
  if (!held_ || has_all_changes_)
    return fail(ErrorCode::internal, "extend() needs a prepared batch.");
  Settled settled(more.size());
  BatchOutcome outcome;
  const bool in_savepoints = batches_in_savepoints_ > 0;
  const Result<bool> complete = guarded([&]() -> Result<bool> {
    auto ran = run_pass(more, limits, settled, outcome, in_savepoints);
    const Result<void> written = ran && *ran ? check_written(limits) : Result<void>{};
    if (!written) return fail(written);
    return ran;
  });
  held_ = complete && *complete;
  if (held_) return outcome;
  if (complete) {
    batches_in_savepoints_ = kBatchesInSavepoints;
    return std::nullopt;
  }
  rollback();
  return fail(complete);
}

// Debian's SQLite overwrites deleted data, so a deletion takes as much room in the write-ahead log
// as the deleted rows. This is switched off while the disk is nearly full.
void Writer::overwrite_deleted(bool overwrites) {
  const std::string value = overwrites ? std::to_string(secure_delete_) : "FAST";
  sqlite3_exec(connection_.handle(), ("PRAGMA secure_delete = " + value).c_str(), nullptr, nullptr,
               nullptr);
}

void Writer::save_space() {
  const bool saves_already = saves_space_until_.has_value();
  saves_space_until_ = std::chrono::steady_clock::now() + kSavingTime;
  if (!saves_already && secure_delete_ != 0) overwrite_deleted(false);
}

Result<void> Writer::free_space() {
  save_space();
  return held_ ? Result<void>{} : guarded([this] { return log_.shrink(); });
}

// Slow, because SQLite compiles this statement each time.
std::int64_t Writer::count_pages() {
  page_count_.executeStep();
  const std::int64_t pages = page_count_.getColumn(0).getInt64();
  page_count_.reset();
  return pages;
}

// Counts from the last commit. Setting the limit is slow, so it need not be exact.
void Writer::limit_growth(std::uint64_t bytes) {
  if (bytes == kAnyGrowth && most_pages_ == kMostPages) return;
  const std::int64_t pages = log_.database_pages() != 0 ? log_.database_pages() : count_pages();
  const std::int64_t left = most_pages_ - pages;
  const auto allowed =
      static_cast<std::int64_t>(std::min<std::uint64_t>(bytes / page_bytes_, kMostPages));
  if (bytes != kAnyGrowth && left >= allowed / 2 && left <= allowed + allowed / 4) return;
  most_pages_ = std::min(pages + allowed, kMostPages);
  const std::string limit = "PRAGMA max_page_count = " + std::to_string(most_pages_);
  sqlite3_exec(connection_.handle(), limit.c_str(), nullptr, nullptr, nullptr);
}

// A page that leaves the cache several times is counted each time.
std::uint64_t Writer::written_bytes() {
  return page_bytes_ * status_of(connection_.handle(), SQLITE_DBSTATUS_CACHE_WRITE);
}

// SQLite does not tell how many pages in its cache are changed, so they are written now if they
// could be too many. Pages that are still in use are written at commit.
Result<void> Writer::check_written(const PrepareLimits& limits) {
  const std::uint64_t cached = status_of(connection_.handle(), SQLITE_DBSTATUS_CACHE_USED);
  if (limits.growth_bytes != 0 && written_bytes() + cached <= limits.write_bytes) return {};
  const int code = sqlite3_db_cacheflush(connection_.handle());
  // The connection does not remember this error.
  if (code != SQLITE_OK && code != SQLITE_BUSY)
    return fail(error_code_of(code), sqlite3_errstr(code));
  const std::uint64_t all_bytes = page_bytes_ * static_cast<std::uint64_t>(count_pages());
  if (std::min(written_bytes(), all_bytes) <= limits.write_bytes) return {};
  return fail(ErrorCode::disk_full, "The transaction changes more pages than there is room for.");
}

Result<BatchOutcome> Writer::run_batch(const Batch& batch, const PrepareLimits& limits) {
  std::span<const Transaction> to_run = batch;
  Settled settled(batch.size());
  BatchOutcome outcome;
  bool in_savepoints = batches_in_savepoints_ > 0;
  if (in_savepoints) --batches_in_savepoints_;
  for (int restarts = 0;; ++restarts) {
    const Result<bool> complete = run_pass(to_run, limits, settled, outcome, in_savepoints);
    if (!complete) return fail(complete);
    if (*complete) return outcome;
    if (!std::exchange(in_savepoints, true)) batches_in_savepoints_ = kBatchesInSavepoints;
    // The last one of these has ended the database transaction.
    if (restarts >= kMaxRestarts) to_run = to_run.first(outcome.transactions.size() + 1);
    if (auto begun = begin(); !begun) return fail(begun);
  }
}

Result<bool> Writer::run_pass(std::span<const Transaction> batch, const PrepareLimits& limits,
                              Settled& settled, BatchOutcome& outcome, bool in_savepoints) {
  outcome.transactions.clear();
  outcome.transactions.reserve(batch.size());
  for (std::size_t i = 0; i < batch.size(); ++i) {
    if (settled[i]) {
      outcome.transactions.push_back(*settled[i]);
      continue;
    }
    const bool in_savepoint = in_savepoints || is_only_tried(batch[i]);
    Result<TransactionResult> done = runner_->run(batch[i], limits, i, in_savepoint);
    if (!done && is_database_failure(done.error().code)) return fail(done);
    if (!done && !in_savepoint) rollback();
    const bool is_ended = runner_->is_ended();
    if (!done || is_ended) settled[i] = done;
    if (is_ended) return false;
    outcome.transactions.push_back(std::move(done));
  }
  return true;
}

void Writer::digest_changes(std::string_view changes) {
  if (changes.empty()) return;
  changes_digest_.add_blob(changes);
  has_changes_ = true;
}

Result<ChangesPart> Writer::changes(std::size_t max_bytes) {
  if (!held_ || !runner_) return fail(ErrorCode::internal, "changes() needs a prepared batch.");
  Result<ChangesPart> part =
      guarded([&]() -> Result<ChangesPart> { return runner_->capture().take(max_bytes); });
  if (!part) {
    rollback();
    return part;
  }
  digest_changes(part->bytes);
  has_all_changes_ = part->is_last;
  return part;
}

Result<Differences> Writer::apply(std::string_view changes) {
  if (!applier_ || (held_ && !has_all_changes_))
    return fail(ErrorCode::internal, "apply() needs a meta, and no prepared batch.");
  const Result<void> done = guarded([&]() -> Result<void> {
    if (!held_) {
      if (auto begun = begin(); !begun) return begun;
      limit_growth(kAnyGrowth);
    }
    return applier_->apply(changes);
  });
  held_ = has_all_changes_ = done.has_value();
  if (!held_) {
    rollback();
    return fail(done);
  }
  digest_changes(changes);
  return applier_->differences();
}

Result<bool> Writer::commit(Position position, const MetaChange& change) {
  if (!held_ || !has_all_changes_) return fail(ErrorCode::internal, "commit() needs all changes.");
  held_ = false;
  ClusterMeta next = *meta_;
  next.applied = position;
  if (change.clock_us != 0) pass_time(next, change.clock_us);
  if (has_changes_) next.digest = chain(next.digest, changes_digest_.finish());
  if (change.mode) next.mode = *change.mode;
  if (change.membership) next.membership = *change.membership;
  if (change.accounts) next.accounts = *change.accounts;
  const Result<void> done = guarded([&]() -> Result<void> {
    // A committed log entry must not fail for lack of a page.
    std::size_t own_bytes = kCommitBytes;
    for (const KeyedOutcome& outcome : change.outcomes) own_bytes += 2 * outcome.bytes.size();
    if (most_pages_ != kMostPages &&
        most_pages_ - count_pages() < std::int64_t(own_bytes / page_bytes_))
      limit_growth(kAnyGrowth);
    meta_update_->run(next, log_base_);
    if (change.membership) store_membership(connection_.database(), *change.membership);
    if (change.accounts) store_accounts(connection_.database(), *change.accounts);
    for (const KeyedOutcome& outcome : change.outcomes) keys_->keep(outcome, next.elapsed_us);
    if (!change.outcomes.empty()) keys_->remove_expired(next.elapsed_us, change.outcomes.size());
    if (!log_.make_room(count_pages()) && log_.is_large()) {
      // After this commit, the log could not be emptied any more, and would keep its space.
      rollback();
      if (auto shrunk = log_.shrink(); !shrunk) return shrunk;
      return fail(ErrorCode::disk_full, "The database has no room to grow.");
    }
    run_once(commit_);
    if (log_.take_restart()) log_base_ = meta_->applied.index;
    meta_ = std::move(next);
    if (runner_) runner_->capture().committed();
    return log_.maintain();
  });
  if (done) return true;
  rollback();
  // A virtual table may also fail at commit, after a savepoint that it has not understood.
  const bool may_be_applied =
      runner_ && (runner_->capture().must_be_applied() || !is_database_failure(done.error().code));
  if (may_be_applied) return false;
  return fail(done);
}

Result<std::optional<std::string>> Writer::find_outcome(const std::string& key) {
  if (!meta_) return std::nullopt;
  return guarded(
      [&]() -> Result<std::optional<std::string>> { return keys_->find(key, meta_->elapsed_us); });
}

void Writer::rollback() noexcept {
  held_ = false;
  if (sqlite3_get_autocommit(connection_.handle()) != 0) return;
  sqlite3_exec(connection_.handle(), "ROLLBACK", nullptr, nullptr, nullptr);
}

Result<void> Writer::check_health() {
  return guarded([&]() -> Result<void> {
    int moved = 0;
    sqlite3_file_control(connection_.handle(), "main", SQLITE_FCNTL_HAS_MOVED, &moved);
    std::error_code ignored;
    const std::filesystem::path file = connection_.database().getFilename();
    // Even an empty database has a header by now.
    const bool is_emptied = meta_ && std::filesystem::file_size(file, ignored) == 0;
    if (moved != 0 || is_emptied || log_.is_deleted()) {
      return fail(ErrorCode::quarantined,
                  "The database file or its write-ahead log has been moved, replaced or deleted.");
    }
    // While a batch is held, no other program can write.
    if (!held_) {
      if (auto unchanged = check_unchanged(); !unchanged) return unchanged;
    }
    if (load_meta(connection_.database()) == meta_) return {};
    return fail(ErrorCode::corrupt,
                "The table _cluster_meta does not hold what was written to it.");
  });
}

}  // namespace quorate
