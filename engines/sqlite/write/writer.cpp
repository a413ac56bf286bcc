#include "engines/sqlite/write/writer.hpp"

#include <sqlite3.h>

#include <utility>

#include "core/commands/page_command.hpp"
#include "core/data/write_lock_steps.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/schema/indexes.hpp"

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

// If this much may be written, it is not the disk that keeps a database from growing, and deleted
// rows are overwritten as usual.
constexpr std::uint64_t kAmpleWriteBytes = 256UL * 1024 * 1024;

// Beyond this, transactions gain nothing from sharing a log entry.
constexpr std::uint64_t kShelfBytes = 512UL * 1024;

// All pages have matched their checksums, so every copy is the same, and none is to blame.
Error own_damage(Error error) {
  if (error.code != ErrorCode::corrupt) return error;
  return {.code = ErrorCode::sql_error,
          .message =
              "SQLite lost track of a row, perhaps one that a trigger, a foreign key or "
              "REPLACE changed while the statement was writing it. If this stays so, "
              "REINDEX rebuilds the indexes."};
}

}  // namespace

template <typename Work>
auto Writer::attempt(Work work) -> decltype(work()) {
  auto result = guarded(work);
  if (session_ && session_->failure()) result = std::unexpected(*session_->failure());
  if (!result && !draft_.is_sealing()) discard_batch();
  copy_.end_reading();
  return result;
}

Result<void> Writer::check_closed() const {
  if ((!is_open_ || has_open_turn_) && !draft_.is_sealing()) return {};
  return fail(ErrorCode::internal, "A batch is open; no other one can begin.");
}

void Writer::discard_batch() noexcept {
  has_open_turn_ = false;
  if (!std::exchange(is_open_, false)) return;
  if (session_ && !session_->roll_back()) session_.reset();
  draft_.discard_open();
  history_.discard();
  mounts_.discard();
  copy_.end_reading();
}

void Writer::begin(const PrepareLimits& limits) {
  discard_batch();
  is_open_ = true;
  try {
    begin_session(limits);
  } catch (const SQLite::Exception& exception) {
    // The pages match their checksums, so no node has a better copy. Only a mount can mend them.
    if (draft_.sqlite_version() != pages::kApplicationsSqlite ||
        to_error(exception).code != ErrorCode::corrupt || (session_ && session_->failure()))
      throw;
    session_.reset();
    throw ThrownError({.code = ErrorCode::sql_error,
                       .message = std::string("A mount has written what SQLite cannot read: ") +
                                  exception.what()});
  }
}

void Writer::begin_session(const PrepareLimits& limits) {
  if (!session_) session_ = std::make_unique<DraftSession>(draft_, copy_, history_, activity_);
  const bool is_at_size_limit =
      draft_.layout().policy().may_have_size_limit && limits.write_bytes >= kAmpleWriteBytes;
  if (limits.growth_bytes == 0 && !is_at_size_limit) session_->save_space();
  session_->begin();
  if (draft_.sqlite_version() == pages::kApplicationsSqlite) {
    session_->runner().keep_application_indexes();
  } else if (draft_.sqlite_version() != SQLITE_VERSION_NUMBER) {
    session_->limit_growth(kAnyGrowth);
    rebuild_computed_indexes(session_->database());
  }
  session_->limit_growth(limits.growth_bytes);
}

Result<void> Writer::execute(const std::string& sql) {
  if (auto closed = check_closed(); !closed) return closed;
  return attempt([&]() -> Result<void> {
    begin({});
    session_->database().exec(sql);
    session_->runner().note_other_sql();
    return {};
  });
}

Result<BatchOutcome> Writer::prepare(const Batch& batch, const PrepareLimits& limits) {
  if (auto closed = check_closed(); !closed) return fail(closed);
  if (released() != 0) return fail(ErrorCode::internal, "prepare() needs an empty shelf.");
  return attempt([&]() -> Result<BatchOutcome> {
    Result<BatchOutcome> outcome = run_batch(batch, limits);
    Result<void> fits = outcome ? session_->check_written(limits) : Result<void>();
    // A deletion may fit if the pages that it frees are left as they are.
    if (!fits && fits.error().code == ErrorCode::disk_full && session_->save_space()) {
      outcome = run_batch(batch, limits);
      fits = outcome ? session_->check_written(limits) : Result<void>();
    }
    if (!fits) return fail(fits);
    return outcome;
  });
}

Result<BatchOutcome> Writer::prepare_step(const Transaction& step, const PrepareLimits& limits) {
  if (auto closed = check_closed(); !closed) return fail(closed);
  const bool goes_on = is_continuation(step);
  if (goes_on && !has_open_turn_) return fail(ErrorCode::internal, "No transaction is open.");
  if (is_page_command(step)) return attempt([&] { return prepare_pages(step, limits); });
  if (goes_on && !session_) return fail(transaction_not_open());
  return attempt([&]() -> Result<BatchOutcome> {
    if (auto admitted = mounts_.admit(step); !admitted) return fail(admitted);
    if (!goes_on) begin(limits);
    Result<TransactionResult> done = session_->runner().run_step(step, limits);
    if (!done) done.error() = own_damage(std::move(done.error()));
    if (session_->failure()) return std::unexpected(*session_->failure());
    if (!done && is_database_failure(done.error().code)) return fail(done);
    if (session_->runner().is_ended()) {
      discard_batch();
    } else {
      if (auto fits = session_->check_written(limits); !fits) return fail(fits);
      has_open_turn_ = is_only_tried(step);
    }
    BatchOutcome outcome;
    outcome.transactions.push_back(std::move(done));
    return outcome;
  });
}

Result<BatchOutcome> Writer::prepare_pages(const Transaction& step, const PrepareLimits& limits) {
  if (!is_continuation(step)) {
    discard_batch();
    session_.reset();
    is_open_ = true;
  }
  Result<TransactionResult> done = mounts_.run(step, limits);
  if (!done && is_database_failure(done.error().code)) return fail(done);
  has_open_turn_ = is_only_tried(step);
  if (!done) discard_batch();
  BatchOutcome outcome;
  outcome.transactions.push_back(std::move(done));
  return outcome;
}

Result<std::optional<BatchOutcome>> Writer::extend(const Batch& more, const PrepareLimits& limits) {
  if (!is_open_ || !session_) return fail(ErrorCode::internal, "extend() needs an open batch.");
  return attempt([&]() -> Result<std::optional<BatchOutcome>> {
    Settled settled(more.size());
    BatchOutcome outcome;
    const bool in_savepoints = batches_in_savepoints_ > 0 || session_->runner().has_committed();
    const Result<bool> complete = run_pass(more, limits, settled, outcome, in_savepoints);
    if (!complete) return fail(complete);
    if (!*complete) {
      batches_in_savepoints_ = kBatchesInSavepoints;
      discard_batch();
      return std::nullopt;
    }
    if (auto fits = session_->check_written(limits); !fits) return fail(fits);
    return outcome;
  });
}

Result<BatchOutcome> Writer::run_batch(const Batch& batch, const PrepareLimits& limits) {
  std::span<const Transaction> to_run = batch;
  Settled settled(batch.size());
  BatchOutcome outcome;
  bool in_savepoints = batches_in_savepoints_ > 0;
  if (in_savepoints) --batches_in_savepoints_;
  for (int restarts = 0;; ++restarts) {
    begin(limits);
    const Result<bool> complete = run_pass(to_run, limits, settled, outcome, in_savepoints);
    if (!complete) return fail(complete);
    if (*complete) return outcome;
    if (!std::exchange(in_savepoints, true)) batches_in_savepoints_ = kBatchesInSavepoints;
    // The last one of these has ended the database transaction.
    if (restarts >= kMaxRestarts) to_run = to_run.first(outcome.transactions.size() + 1);
  }
}

Result<bool> Writer::run_pass(std::span<const Transaction> batch, const PrepareLimits& limits,
                              Settled& settled, BatchOutcome& outcome, bool in_savepoints) {
  TransactionRunner& runner = session_->runner();
  outcome.transactions.clear();
  outcome.transactions.reserve(batch.size());
  for (std::size_t i = 0; i < batch.size(); ++i) {
    if (auto admitted = mounts_.admit(batch[i]); !admitted) settled[i] = fail(admitted);
    if (settled[i]) {
      outcome.transactions.push_back(*settled[i]);
      continue;
    }
    const bool in_savepoint = in_savepoints || is_only_tried(batch[i]) || runner.has_committed();
    Result<TransactionResult> done = runner.run(batch[i], limits, i, in_savepoint);
    if (!done) done.error() = own_damage(std::move(done.error()));
    if (session_->failure()) return std::unexpected(*session_->failure());
    if (!done && is_database_failure(done.error().code)) return fail(done);
    const bool is_ended = runner.is_ended() || (!done && !in_savepoint);
    if (!done || is_ended) settled[i] = done;
    if (is_ended) return false;
    outcome.transactions.push_back(std::move(done));
  }
  return true;
}

Result<void> Writer::commit_to_shelf() {
  const Result<void> committed = guarded([this]() -> Result<void> {
    session_->commit();
    return {};
  });
  if (!committed) return std::unexpected(own_damage(committed.error()));
  // From here on, a failure leaves the connection with a cache that a rollback does not undo.
  std::unique_ptr<DraftSession> session = std::move(session_);
  if (session->failure()) return std::unexpected(*session->failure());
  const PageNumber own_page = draft_.has_new_schema() ? session->find_own_page() : shelf_.own_page;
  draft_.release_early();
  ++shelf_.transactions;
  shelf_.own_page = own_page;
  add_to(shelf_.summary, session->runner().take_summary());
  session_ = std::move(session);
  is_open_ = false;
  return {};
}

Result<bool> Writer::release_early() {
  if (!is_open_ || has_open_turn_) return fail(ErrorCode::internal, "No step has committed.");
  const std::uint32_t version = draft_.sqlite_version();
  // The next transaction would discard that history, or rebuild indexes once more.
  if (!session_ || !history_.is_empty() ||
      (version != SQLITE_VERSION_NUMBER && version != pages::kApplicationsSqlite))
    return false;
  return attempt([this]() -> Result<bool> {
    if (auto committed = commit_to_shelf(); !committed) return fail(committed);
    return draft_.released_pages() * draft_.layout().page_bytes < kShelfBytes;
  });
}

// The history of a transaction that is still open belongs to a later batch.
ChangesPart Writer::take(std::size_t max_bytes) {
  std::string history = has_open_turn_ ? std::string() : history_.take(max_bytes);
  if (history.empty() && copy_.needs_tick())
    pages::append_item(history, pages::HistoryItem::tick, {});
  return draft_.take(max_bytes, history, history_.has_more());
}

Result<ChangesPart> Writer::changes(std::size_t max_bytes) {
  const bool seals_open = is_open_ && !has_open_turn_;
  if (!seals_open && released() == 0 && !draft_.is_sealing())
    return fail(ErrorCode::internal, "changes() needs an open batch.");
  return attempt([&]() -> Result<ChangesPart> {
    if (draft_.is_sealing()) return take(max_bytes);
    const std::optional<std::uint32_t> of_mount = mounts_.seal(shelf_.summary);
    if (of_mount) {
      draft_.release_early();
      is_open_ = false;
    } else if (auto committed = seals_open ? commit_to_shelf() : Result<void>(); !committed) {
      return fail(committed);
    }
    const bool is_applications = draft_.sqlite_version() == pages::kApplicationsSqlite;
    Shelf shelf = std::exchange(shelf_, {});
    draft_.begin_sealing(
        shelf.own_page,
        of_mount.value_or(is_applications ? pages::kApplicationsSqlite : SQLITE_VERSION_NUMBER),
        std::move(shelf.summary));
    return take(max_bytes);
  });
}

}  // namespace quorate
