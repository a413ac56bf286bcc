#include "clients/mount/write_lock_gate.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "protocol/pages/mount_rules.hpp"

namespace quorate::mount {
namespace {

// SQLite holds a mutex while it asks for a lock, which stalls the readers of that process. So only
// its first attempt waits long enough for an election, and its busy handler does the rest.
constexpr fuse::Millis kFirstLockWait{4'000};
constexpr fuse::Millis kLaterLockWait{20};
constexpr fuse::Millis kCheckpointLockWait{200};
// Nothing signals that the lease has been renewed, or that a claim has ended.
constexpr fuse::Millis kLeaseTick{20};

}  // namespace

// Some builds of SQLite take the write lock before a read lock, so its absence proves nothing. And
// the checkpoint lock of a process may be another thread's.
bool WriteLockGate::needs_cluster(std::uint64_t owner, const LockCaller& caller) const {
  if (caller.is_helper() || state_.context.mode == MountMode::read_only) return false;
  if (state_.locks.is_reading(owner)) return true;
  const bool is_same_connection =
      !state_.locks.is_process(owner) ||
      (caller.thread() != 0 && caller.thread() == checkpointing_thread_);
  return has_wal_index_ && !(state_.locks.is_checkpointing(owner) && is_same_connection);
}

Result<bool> WriteLockGate::take(Lock& lock, const ByteLock& wanted, const LockCaller& caller) {
  using Kind = LocalWriter::Kind;
  const std::uint64_t owner = wanted.owner;
  if (state_.writer && state_.writer->owner == owner) return state_.locks.set(Part::shm, wanted);
  const bool asks_cluster = needs_cluster(owner, caller);
  const bool is_busy = state_.writer && state_.writer->kind != Kind::helper;
  const std::uint64_t published = state_.published;
  if (const auto asked = fuse::Clock::now(); asks_cluster && !is_busy && !may_lock(owner, asked)) {
    const fuse::Millis first =
        state_.locks.is_checkpointing(owner) ? kCheckpointLockWait : kFirstLockWait;
    wait_for_lock(lock, owner, std::max(want(asked) + first, asked + kLaterLockWait));
  }
  if (state_.ended) return fail(*state_.ended);
  const fuse::Clock::time_point now = fuse::Clock::now();
  const bool may_write = !caller.is_helper() && state_.may_write(now);
  if ((asks_cluster && !may_write && !state_.lock_refusal) || state_.is_committing ||
      !state_.locks.set(Part::shm, wanted)) {
    if (asks_cluster) queue_.note_refusal(owner, now);
    return false;
  }
  state_.writer = {.owner = owner, .kind = may_write ? Kind::granted : Kind::ungranted};
  if (caller.is_helper()) state_.writer->kind = Kind::helper;
  state_.replica.begin_writer(caller.is_helper());
  if (!asks_cluster) return true;
  // A lock request can only say "busy", so the transaction's first write gets the error.
  if (!may_write) state_.writer->refusal = std::exchange(state_.lock_refusal, {});
  state_.wanted_until = {};
  queue_.note_grant(owner, now, state_.published != published && state_.locks.is_reading(owner));
  state_.changed.notify_all();
  return true;
}

void WriteLockGate::wait_before_retry(Lock& lock, std::uint64_t owner, fuse::Millis time) {
  const fuse::Clock::time_point now = fuse::Clock::now();
  if (state_.context.mode != MountMode::shared || !queue_.take_refusal(owner, now) ||
      state_.has_granted_writer() || may_lock(owner, now))
    return;
  wait_for_lock(lock, owner, std::min(want(now) + kFirstLockWait, now + time));
}

fuse::Clock::time_point WriteLockGate::want(fuse::Clock::time_point now) {
  if (now > state_.wanted_until) {
    wanted_since_ = now;
    state_.lock_refusal.reset();
  }
  state_.wanted_until = now + kWantedTime;
  worker_.wake();
  return wanted_since_;
}

bool WriteLockGate::may_lock(std::uint64_t owner, fuse::Clock::time_point now) const {
  return state_.may_write(now) && !queue_.must_yield(owner, now);
}

void WriteLockGate::wait_for_lock(Lock& lock, std::uint64_t owner,
                                  fuse::Clock::time_point deadline) {
  for (fuse::Clock::time_point now = fuse::Clock::now();
       now < deadline && !may_lock(owner, now) && !state_.ended && !state_.lock_refusal &&
       !state_.has_granted_writer();
       now = fuse::Clock::now()) {
    state_.wanted_until = now + kWantedTime;
    queue_.claim(owner, now, 2 * kLeaseTick);
    state_.changed.wait_until(lock, std::min(deadline, now + kLeaseTick));
  }
}

void WriteLockGate::note_lock(const ByteLock& set, LockCaller& caller) {
  if (SqliteLocks::is_checkpoint_lock(Part::shm, set)) checkpointing_thread_ = caller.thread();
  has_wal_index_ |= SqliteLocks::is_recovery_lock(Part::shm, set);
  check_writer_is_there(caller, true);
}

// A writer that has lost its lock without unlocking may not have published its commit. The cluster
// has it, so it is applied again before anybody else writes.
void WriteLockGate::check_writer_is_there(LockCaller& caller, bool has_unlocked) {
  if (!state_.writer || state_.locks.has_write_lock(state_.writer->owner)) return;
  if (obeys(MountRule::check_published)) check_published(caller, has_unlocked);
  const bool has_committed = state_.writer->has_committed;
  if (state_.has_granted_writer())
    state_.cluster_lock.end_transaction(fuse::Clock::now(), has_committed);
  const bool may_have_failed =
      (!has_unlocked && obeys(MountRule::distrust_dead_writer)) || state_.writer->refusal;
  if (has_committed && !may_have_failed) ++state_.published;
  state_.writer.reset();
  if (has_committed && may_have_failed) {
    state_.doubtful = state_.replica.last_pages();
    state_.is_behind = true;
  }
  state_.changed.notify_all();
  if (state_.is_behind || state_.unsettled) worker_.wake();
}

// SQLite ignores an error of the unlock, and reports success. So the call must not return.
void WriteLockGate::check_published(LockCaller& caller, bool has_unlocked) {
  const LocalWriter& writer = *state_.writer;
  const std::optional<std::uint32_t> published =
      format::published_frames(caller.read_mapped(format::kWalIndexHeaderBytes));
  // Without a readable index, all that was written without an error may have been published.
  if (published ? *published <= state_.replica.accepted_frames()
                : writer.refusal || writer.written_end <= state_.replica.accepted_end())
    return;
  if (has_unlocked && caller.stop()) {
    spdlog::error("{}: process {} was killed, so that it does not report a lost commit as done.",
                  state_.client.name(), caller.thread());
  } else if (has_unlocked) {
    state_.holds_writer = true;
    spdlog::error(
        "{}: an application is held in its COMMIT, which is lost. Kill it with SIGKILL before you "
        "stop this mount, or it will report success.",
        state_.client.name());
  }
  state_.end(wal_is_lost(published ? "SQLite has published a commit that the cluster does not have"
                                   : "its index is damaged")
                 .error());
}

}  // namespace quorate::mount
