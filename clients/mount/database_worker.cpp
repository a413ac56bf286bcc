#include "clients/mount/database_worker.hpp"

#include <thread>

#include "base/util/error_reason.hpp"
#include "protocol/pages/mount_rules.hpp"

namespace quorate::mount {
namespace {

constexpr fuse::Millis kPollPause{10};
// An owner only looks whether it has lost its database.
constexpr fuse::Millis kOwnersPollPause{1'000};
constexpr fuse::Millis kLockTick{2};
constexpr fuse::Millis kStepTime{2'000};
constexpr fuse::Millis kQueryTime{2'000};
constexpr fuse::Millis kFailurePause{100};

}  // namespace

void DatabaseWorker::keep_running() {
  if (std::exchange(is_running_, true)) return;
  std::thread([self = shared_from_this()] { self->run(); }).detach();
}

void DatabaseWorker::wake() {
  keep_running();
  state_->has_work.notify_one();
}

fuse::Clock::duration DatabaseWorker::poll_pause() const {
  return state_->context.mode == MountMode::exclusive ? kOwnersPollPause : kPollPause;
}

void DatabaseWorker::run() {
  DatabaseState& state = *state_;
  Lock lock(state.mutex);
  while (!state.ended) {
    const fuse::Clock::time_point now = fuse::Clock::now();
    if (do_next(lock, now)) continue;
    const bool has_lock = state.cluster_lock.id() != 0;
    if (!has_lock && !state.writer && !state.is_being_read(now) && now > state.wanted_until) break;
    state.has_work.wait_for(lock, has_lock ? kLockTick : poll_pause());
  }
  if (state.cluster_lock.id() != 0 && !state.is_committing) free_cluster_lock(lock);
  is_running_ = false;
}

bool DatabaseWorker::do_next(Lock& lock, fuse::Clock::time_point now) {
  DatabaseState& state = *state_;
  if (state.is_committing) return false;
  const bool is_writing = state.has_granted_writer();
  const bool is_poll_due =
      state.is_being_read(now) && (now > polled_at_ + poll_pause() || state.awaited_since);
  const bool is_owner = state.context.mode == MountMode::exclusive;
  if (!is_writing && (state.unsettled || state.is_behind)) {
    state.unsettled ? settle(lock) : catch_up(lock);
    return true;
  }
  if (state.context.mode == MountMode::shared && tend_cluster_lock(lock, now)) return true;
  if (state.wal_reads >= kWalReadsBeforeCheckpoint && state.cluster_lock.id() == 0) {
    state.checkpoint(lock);
    return true;
  }
  // Pages are fetched only while no commit of this host can overtake them.
  const bool may_commit = is_owner || is_writing || state.cluster_lock.was_granted();
  if (state.confirmations.is_wanted(now) && !state.is_behind && !state.unsettled) {
    may_commit ? confirm_reads(lock) : catch_up(lock);
    return true;
  }
  if (!is_poll_due || (may_commit && !is_owner)) return false;
  is_owner ? check_ownership(lock) : catch_up(lock);
  return true;
}

bool DatabaseWorker::tend_cluster_lock(Lock& lock, fuse::Clock::time_point now) {
  DatabaseState& state = *state_;
  ClusterLock& cluster_lock = state.cluster_lock;
  const bool is_wanted = now < state.wanted_until && !state.lock_refusal;
  if (state.has_granted_writer()) {
    if (!cluster_lock.needs_renewal(now)) return false;
    take_cluster_lock(lock);
  } else if (cluster_lock.is_spent(now) ||
             (cluster_lock.id() != 0 && !cluster_lock.has_slice() && !is_wanted)) {
    free_cluster_lock(lock);
  } else if (is_wanted && !cluster_lock.is_held(now)) {
    take_cluster_lock(lock);
  } else if (cluster_lock.is_held(now) && !cluster_lock.has_slice()) {
    cluster_lock.begin_slice(now, std::exchange(has_applied_pages_, false));
    state.changed.notify_all();
  } else {
    return false;
  }
  return true;
}

Result<PageOutcome> DatabaseWorker::send_step(Lock& lock, const PageStepHead& head) {
  state_->is_stepping = true;
  lock.unlock();
  Result<PageOutcome> outcome = state_->client.try_step({.head = head}, kStepTime);
  lock.lock();
  state_->is_stepping = false;
  state_->changed.notify_all();
  return outcome;
}

void DatabaseWorker::pause_after(Lock& lock, std::string_view what, const Error& error) {
  // The lease's thread logs it if the cluster is away.
  if (!may_pass(error)) state_->note_failure(what, error);
  lock.unlock();
  std::this_thread::sleep_for(may_pass(error) ? fuse::kRetryPause : kFailurePause);
  lock.lock();
}

void DatabaseWorker::settle(Lock& lock) {
  DatabaseState& state = *state_;
  PageStepHead head = state.step_head(PageAction::settle);
  head.sequence = state.unsettled.value_or(0);
  const Result<PageOutcome> outcome = send_step(lock, head);
  if (!outcome) return pause_after(lock, "cannot settle a commit", outcome.error());
  state.unsettled.reset();
  state.cluster_lock.forget();
  state.is_behind = true;
}

void DatabaseWorker::take_cluster_lock(Lock& lock) {
  DatabaseState& state = *state_;
  state.cluster_lock.request_id();
  const fuse::Clock::time_point sent = fuse::Clock::now();
  const Result<PageOutcome> outcome = send_step(lock, state.step_head(PageAction::lock));
  if (!outcome) {
    if (!may_pass(outcome.error())) state.lock_refusal = outcome.error();
    state.changed.notify_all();
    return pause_after(lock, "cannot write", outcome.error());
  }
  state.cluster_lock.confirm(sent);
  if (obeys(MountRule::catch_up_first))
    state.is_behind |= outcome->digest != state.replica.checksums().digest();
  if (state.is_behind) return;
  state.current_at = sent;
  state.awaited_since.reset();
}

// If this fails, the lock runs out.
void DatabaseWorker::free_cluster_lock(Lock& lock) {
  const PageStepHead head = state_->step_head(PageAction::release);
  state_->cluster_lock.forget();
  has_applied_pages_ = false;
  [[maybe_unused]] const Result<PageOutcome> freed = send_step(lock, head);
}

// A commit checks the same, and so makes this unnecessary.
void DatabaseWorker::check_ownership(Lock& lock) {
  polled_at_ = fuse::Clock::now();
  if (polled_at_ < state_->current_at + kOwnersPollPause) return;
  const Result<PageOutcome> outcome = send_step(lock, state_->step_head(PageAction::lock));
  if (!outcome && !may_pass(outcome.error())) state_->note_failure("cannot read", outcome.error());
  if (outcome && !state_->is_committing) free_cluster_lock(lock);
}

void DatabaseWorker::confirm_reads(Lock& lock) {
  DatabaseState& state = *state_;
  const ReadConfirmations::Ticket last = state.confirmations.last_drawn();
  const std::uint64_t digest = state.replica.checksums().digest();
  const std::uint64_t sequence = state.sequence;
  lock.unlock();
  Result<PageReply> reply = state.client.query({}, fuse::Clock::now());
  lock.lock();
  if (reply && reply->epoch != state.epoch) reply = database_was_replaced();
  if (!reply) return pause_after(lock, "cannot read", reply.error());
  if (reply->digest == digest) {
    state.confirmations.confirm(last, fuse::Clock::now());
    state.changed.notify_all();
  } else if (sequence == state.sequence) {
    state.is_behind = true;
  }
}

void DatabaseWorker::catch_up(Lock& lock) {
  DatabaseState& state = *state_;
  const ReadConfirmations::Ticket last = state.confirmations.last_drawn();
  const fuse::Clock::time_point began = fuse::Clock::now();
  polled_at_ = began;
  if (auto done = fetch_and_apply(lock); !done)
    return pause_after(lock, "cannot follow the cluster", done.error());
  if (state.is_behind) return;
  state.current_at = began;
  state.confirmations.confirm(last, fuse::Clock::now());
  if (state.awaited_since <= began) state.awaited_since.reset();
  state.changed.notify_all();
}

Result<void> DatabaseWorker::fetch_and_apply(Lock& lock) {
  DatabaseState& state = *state_;
  StagedPages staged(state.context.cache / staged_name_);
  const std::uint64_t digest = state.replica.checksums().digest();
  const PageFetch fetch{
      .ask =
          [&state](const PageQuery& query) {
            return state.client.query(query, fuse::Clock::now() + kQueryTime);
          },
      .epoch = state.epoch,
      .since = compares_all_ ? std::nullopt : std::optional(digest),
      .doubtful = state.doubtful,
      .checksum =
          [&](PageNumber page) {
            const std::lock_guard briefly(state.mutex);
            return staged.checksum(page).value_or(state.replica.checksums().of(page));
          },
      .put = [&staged](PageNumber page,
                       std::string_view bytes) { return staged.put(page, bytes); }};
  lock.unlock();
  const Result<PageState> target = fetch_pages(fetch);
  lock.lock();
  if (!target) return fail(target);
  if (state.ended) return {};
  const bool differs = target->digest != state.replica.checksums().digest();
  if (differs || !fetch.doubtful.empty()) return apply(lock, staged, *target);
  state.is_behind = false;
  return {};
}

// The helper is a writer like any other. If it does not end well, its commit is in doubt too.
Result<void> DatabaseWorker::apply(Lock& lock, const StagedPages& staged, const PageState& target) {
  DatabaseState& state = *state_;
  state.is_behind = true;
  state.applying = target.digest;
  const HelperJob job{.database = state.context.directory / state.client.name(),
                      .staged = staged.path(),
                      .page_count = target.page_count};
  const std::uint64_t digest = state.replica.checksums().digest();
  lock.unlock();
  Result<void> done =
      staged.empty() ? Result<void>() : state.context.run_helper(job, staged.size());
  lock.lock();
  state.applying.reset();
  const bool is_accepted = state.replica.checksums().digest() == target.digest;
  if (done && !is_accepted)
    done = fail(ErrorCode::io_error, "The fetched pages do not match their digest.");
  compares_all_ = !is_accepted && state.replica.checksums().digest() == digest;
  if (!done && is_accepted) state.doubtful = state.replica.last_pages();
  if (!done) return done;
  state.doubtful.clear();
  state.is_behind = false;
  has_applied_pages_ = state.cluster_lock.was_granted();
  return {};
}

}  // namespace quorate::mount
