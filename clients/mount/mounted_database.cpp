#include "clients/mount/mounted_database.hpp"

#include <algorithm>
#include <utility>

#include "base/util/error_reason.hpp"
#include "clients/mount/wal_gate.hpp"
#include "protocol/pages/mount_rules.hpp"

namespace quorate::mount {
namespace {

// A read waits for a replica that is older than this, but not for long.
constexpr fuse::Millis kOldReplica{100};
constexpr fuse::Millis kLongestReadWait{250};
constexpr fuse::Millis kLongestCommitWait{5};

// A file without a name leaves nothing behind, and no later file of the database can be the same.
Result<CacheFile> open_unnamed(const std::filesystem::path& path) {
  Result<CacheFile> file = CacheFile::open(path, Disk::Access::start_over);
  ::unlink(path.c_str());
  return file;
}

}  // namespace

Result<std::shared_ptr<MountedDatabase>> MountedDatabase::create(const MountContext& context,
                                                                 const PageClient& client,
                                                                 FetchedFile file) {
  Result<CacheFile> wal = open_unnamed(context.cache / (client.id() + "-wal"));
  if (!wal) return fail(wal);
  Result<CacheFile> shm = open_unnamed(context.cache / (client.id() + "-shm"));
  if (!shm) return fail(shm);
  const std::uint64_t epoch = file.epoch();
  std::shared_ptr<DatabaseState> state(
      new DatabaseState{.context = context,
                        .client = client,
                        .epoch = epoch,
                        .replica = LocalReplica(file.take(), std::move(*wal)),
                        // A database that is opened again must not repeat a commit's number.
                        .sequence = random_number() >> 1U});
  return std::make_shared<MountedDatabase>(std::move(state), std::move(*shm));
}

MountedDatabase::MountedDatabase(std::shared_ptr<DatabaseState> state, CacheFile shm)
    : state_(std::move(state)),
      worker_(std::make_shared<DatabaseWorker>(state_)),
      shm_(std::move(shm)),
      write_lock_(*state_, *worker_) {}

Result<void> MountedDatabase::prepare_opening(bool only_reads) {
  DatabaseState& state = *state_;
  Lock lock(state.mutex);
  wait_until_current(lock);
  if (state.ended) return fail(*state.ended);
  if (only_reads) state.checkpoint(lock);
  return {};
}

void MountedDatabase::prepare_status() {
  DatabaseState& state = *state_;
  Lock lock(state.mutex);
  if (state.ended || state.has_granted_writer() || state.locks.is_checkpointing()) return;
  wait_until_current(lock);
  if (!state.ended &&
      state.replica.checksums().pages() != state.replica.database().checksums().pages())
    state.checkpoint(lock);
}

struct stat MountedDatabase::status(Part part) const {
  const LocalReplica& replica = state_->replica;
  const CacheFile& of_replica = part == Part::wal ? replica.wal() : replica.database().file();
  struct stat found = {};
  ::fstat((part == Part::shm ? shm_ : of_replica).descriptor(), &found);
  if (part != Part::database) return found;
  const std::chrono::nanoseconds time = state_->modified_at.load().time_since_epoch();
  found.st_mtim = found.st_ctim = {.tv_sec = time.count() / std::nano::den,
                                   .tv_nsec = time.count() % std::nano::den};
  return found;
}

Result<void> MountedDatabase::noted(Result<void> done) {
  if (!done) state_->note_failure("a write was refused", done.error());
  if (state_->is_behind) worker_->wake();
  return done;
}

Result<std::string> MountedDatabase::read(Part part, std::uint64_t at, std::size_t size) {
  // An error would reach the application as SIGBUS.
  if (std::string bytes; part == Part::shm) {
    if (auto done = shm_.read(at, size, bytes); !done) return fail(done);
    return bytes;
  }
  const Lock lock(state_->mutex);
  if (state_->ended) return fail(*state_->ended);
  // A checkpoint reads each frame once, and so does a transaction that has spilled.
  if (part == Part::wal && !state_->writer && !state_->locks.is_checkpointing() &&
      ++state_->wal_reads == DatabaseWorker::kWalReadsBeforeCheckpoint)
    worker_->wake();
  const LocalReplica& replica = state_->replica;
  Result<std::string> bytes =
      part == Part::wal ? replica.read_wal(at, size) : replica.database().read(at, size);
  if (!bytes) state_->note_failure("cannot read", bytes.error());
  return bytes;
}

Result<void> MountedDatabase::write(Part part, std::uint64_t process, std::uint64_t at,
                                    std::string_view bytes) {
  DatabaseState& state = *state_;
  if (part == Part::shm) return write_wal_index(at, bytes);
  Lock lock(state.mutex);
  if (state.ended) return fail(*state.ended);
  if (part == Part::database) {
    Result<void> done =
        state.locks.is_checkpointing() ? state.replica.write_database(at, bytes) : not_by_sqlite();
    // The kernel's cache has taken the bytes already, and connections may have read them.
    if (!done && done.error().code == ErrorCode::not_permitted) state.end(done.error());
    return noted(std::move(done));
  }
  Result<void> done = write_to_wal(state, lock, process, at, bytes);
  if (state.is_behind || state.unsettled) worker_->wake();
  return done;
}

// SQLite extends the index after a commit has been accepted, and does not publish it if that fails.
Result<void> MountedDatabase::write_wal_index(std::uint64_t at, std::string_view bytes) {
  Result<void> done = shm_.write(at, bytes);
  if (done) return done;
  const Lock lock(state_->mutex);
  if (state_->writer) state_->writer->refusal = done.error();
  return noted(std::move(done));
}

Result<void> MountedDatabase::resize(Part part, std::uint64_t size) {
  DatabaseState& state = *state_;
  const Lock lock(state.mutex);
  if (state.ended) return fail(*state.ended);
  const auto present = static_cast<std::uint64_t>(status(part).st_size);
  if (size == present && (part != Part::wal || size != 0)) return {};
  if (part == Part::shm && size > present) return shm_.resize(size);
  if (part == Part::database && state.locks.is_checkpointing())
    return noted(state.replica.resize_database(size));
  if (part == Part::wal && state.writer && !state.is_committing)
    return noted(state.replica.resize_wal(size));
  return noted(not_by_sqlite());
}

std::optional<ByteLock> MountedDatabase::find_conflict(Part part, const ByteLock& wanted) const {
  const Lock lock(state_->mutex);
  return state_->locks.conflict_with(part, wanted);
}

Result<bool> MountedDatabase::set_lock(Part part, const ByteLock& wanted, LockCaller& caller) {
  DatabaseState& state = *state_;
  Lock lock(state.mutex);
  if (SqliteLocks::is_read_lock(part, wanted) && !caller.is_helper() &&
      !wait_to_read(lock, wanted.owner))
    return false;
  if (SqliteLocks::is_recovery_lock(part, wanted)) {
    if (auto safe = state.replica.check_recovery(); !safe) state.end(safe.error());
  }
  if (state.ended && wanted.type != LockType::none) return fail(*state.ended);
  if (SqliteLocks::is_write_lock(part, wanted)) return write_lock_.take(lock, wanted, caller);
  if (refused_settings_.note_lock(part, wanted, state.locks)) log_refused_setting();
  const bool is_set = state.locks.set(part, wanted);
  if (is_set && part == Part::shm) write_lock_.note_lock(wanted, caller);
  return is_set;
}

// Returns false if the lock must be refused for now.
bool MountedDatabase::wait_to_read(Lock& lock, std::uint64_t owner) {
  DatabaseState& state = *state_;
  if (!state.context.has_linearizable_reads || !obeys(MountRule::confirm_reads)) {
    wait_until_current(lock);
    write_lock_.wait_before_retry(lock, owner, kLongestReadWait);
    wait_for_commit(lock, owner);
    return true;
  }
  // A writer that restarts the WAL takes its read lock again.
  if (state.locks.has_write_lock(owner) || state.confirmations.take_repetition(owner)) return true;
  // The reader may have seen the commit that is being published.
  const std::uint64_t seen = state.published + (state.is_publishing() ? 1 : 0);
  write_lock_.wait_before_retry(lock, owner, kLongestReadWait);
  if (!wait_until_confirmed(lock)) return false;
  if (state.published > seen) state.confirmations.expect_repetition(owner);
  return true;
}

bool MountedDatabase::wait_until_confirmed(Lock& lock) {
  DatabaseState& state = *state_;
  const fuse::Clock::time_point now = state.read_at = fuse::Clock::now();
  const ReadConfirmations::Ticket ticket = state.confirmations.draw(now);
  worker_->wake();
  return state.changed.wait_until(lock, state.confirmations.deadline(now), [&] {
    const bool is_published = !state.is_publishing() && state.doubtful.empty();
    return state.ended || (state.confirmations.is_confirmed(ticket) &&
                           (is_published || !obeys(MountRule::read_what_is_published)));
  });
}

void MountedDatabase::wait_until_current(Lock& lock) {
  DatabaseState& state = *state_;
  const fuse::Clock::time_point now = fuse::Clock::now();
  state.read_at = now;
  worker_->keep_running();
  const bool is_owner = state.context.mode == MountMode::exclusive;
  if (is_owner || state.cluster_lock.is_held(now) || now < state.current_at + kOldReplica) return;
  if (!state.awaited_since) {
    state.awaited_since = now;
    worker_->wake();
  }
  state.changed.wait_until(lock, state.awaited_since.value_or(now) + kLongestReadWait,
                           [&state] { return !state.awaited_since || state.ended; });
}

// A reader that began now would be stale in a moment, and could no longer become a writer. In the
// writer's own process, it keeps the writer from unlocking.
void MountedDatabase::wait_for_commit(Lock& lock, std::uint64_t owner) {
  const DatabaseState& state = *state_;
  state_->changed.wait_for(lock, kLongestCommitWait, [&] {
    return !state.is_committing && !(state.is_publishing() && state.writer->owner != owner);
  });
}

void MountedDatabase::log_refused_setting() {
  state_->note_failure(
      "a connection gets \"database is locked\"",
      {.code = ErrorCode::not_supported,
       .message = "It has asked for a journal_mode other than WAL, or for locking_mode=EXCLUSIVE. "
                  "A mount supports neither. Remove that setting from the application."});
}

void MountedDatabase::drop_locks_of_owner(Part part, std::uint64_t owner, std::uint64_t handle,
                                          LockCaller& caller) {
  const Lock lock(state_->mutex);
  state_->locks.of(part).drop_owner(owner, handle);
  state_->confirmations.take_repetition(owner);
  if (part == Part::shm) write_lock_.note_closed(caller);
}

void MountedDatabase::drop_locks_of_handle(Part part, std::uint64_t handle, LockCaller& caller) {
  const Lock lock(state_->mutex);
  state_->locks.of(part).drop_handle(handle);
  if (refused_settings_.note_closed(handle)) log_refused_setting();
  if (part == Part::shm) write_lock_.note_closed(caller);
}

bool MountedDatabase::has_ended() const {
  const Lock lock(state_->mutex);
  return state_->ended.has_value();
}

void MountedDatabase::stop(fuse::Clock::time_point deadline) {
  DatabaseState& state = *state_;
  Lock lock(state.mutex);
  state.changed.wait_until(lock, deadline, [&state] { return !state.is_committing; });
  state.end({.code = ErrorCode::shutting_down,
             .message = "The mount is stopping.",
             .reason = ErrorReason::cancelled});
  state.changed.wait_until(lock, deadline,
                           [&state] { return state.cluster_lock.id() == 0 && !state.is_stepping; });
}

void MountedDatabase::add_to(MountReport& report) const {
  const DatabaseState& state = *state_;
  // The lease must not wait for a database that is busy with a large commit.
  const Lock lock(state_->mutex, std::try_to_lock);
  ++report.databases;
  if (!lock) return;
  const fuse::Clock::time_point now = fuse::Clock::now();
  if (state.cluster_lock.is_held(now)) {
    if (report.locks.size() < kMostReportedLocks) report.locks.push_back(state.client.name());
  } else if (state.context.mode != MountMode::exclusive && state.is_being_read(now)) {
    const auto lag = now - state.awaited_since.value_or(state.current_at);
    const auto lag_ms = static_cast<std::uint32_t>(std::chrono::ceil<fuse::Millis>(lag).count());
    report.lag_ms = std::max(report.lag_ms, lag_ms);
  }
}

}  // namespace quorate::mount
