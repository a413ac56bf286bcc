#include "clients/mount/database_state.hpp"

#include <spdlog/spdlog.h>

#include <utility>

#include "base/util/error_reason.hpp"

namespace quorate::mount {
namespace {

constexpr std::chrono::seconds kReadingTime{2};
constexpr std::chrono::seconds kRepeatedLogPause{5};

}  // namespace

bool DatabaseState::may_write(fuse::Clock::time_point now) const {
  if (ended || is_behind || applying || unsettled || is_committing) return false;
  if (context.mode == MountMode::exclusive) return context.lease.is_valid();
  return cluster_lock.is_held(now) && cluster_lock.has_slice() && !cluster_lock.is_spent(now);
}

bool DatabaseState::is_being_read(fuse::Clock::time_point now) const {
  return now < read_at + kReadingTime || locks.is_reading();
}

void DatabaseState::checkpoint(std::unique_lock<std::mutex>& lock) {
  if (!replica.is_checkpointed()) {
    const std::uint64_t bytes = replica.wal().size();
    lock.unlock();
    // If it fails, the files are as with any WAL database that is in use.
    [[maybe_unused]] const Result<void> moved =
        context.run_helper({.database = context.directory / client.name()}, bytes);
    lock.lock();
  }
  wal_reads = 0;
}

PageStepHead DatabaseState::step_head(PageAction action) const {
  const MountId mount = context.lease.owner().mount;
  const bool is_owner = context.mode == MountMode::exclusive;
  // An owner never waits for a step of its own that has arrived late.
  const std::uint64_t lock = is_owner ? mount : cluster_lock.id();
  return {.action = action,
          .epoch = epoch,
          .mount = mount,
          .is_owner = is_owner,
          .lock = lock != 0 ? lock : random_number() | 1U,
          .has_held_lock = is_owner || cluster_lock.was_granted()};
}

void DatabaseState::note_failure(std::string_view what, const Error& error) {
  if (ended || error.reason == ErrorReason::cancelled) return;
  const bool is_disowned =
      context.mode == MountMode::exclusive && error.reason == ErrorReason::database_owned;
  if (is_gone(error) || is_disowned || error.code == ErrorCode::corrupt) return end(error);
  if (error.reason == ErrorReason::pages_stale) is_behind = true;
  const fuse::Clock::time_point now = fuse::Clock::now();
  if (error.message == logged && now < logged_at + kRepeatedLogPause) return;
  logged = error.message;
  logged_at = now;
  spdlog::warn("{}: {}: {}", client.name(), what, error.message);
}

void DatabaseState::end(Error reason) {
  if (ended) return;
  if (reason.reason == ErrorReason::unknown_database) {
    reason.message = "The database has been deleted.";
    ::unlink(replica.database().file().path().c_str());
  }
  if (reason.reason != ErrorReason::cancelled) {
    spdlog::error("{}: {} Its open connections fail from now on.", client.name(), reason.message);
    if (!holds_writer) context.on_end();
  }
  ended = std::move(reason);
  changed.notify_all();
  has_work.notify_all();
}

}  // namespace quorate::mount
