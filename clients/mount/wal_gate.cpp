#include "clients/mount/wal_gate.hpp"

#include <algorithm>
#include <utility>

#include "base/util/error_reason.hpp"
#include "protocol/pages/mount_rules.hpp"

namespace quorate::mount {
namespace {

// A commit that has taken longer may have been answered by a leader without the lock.
constexpr fuse::Millis kUndisturbedCommit{300};

Result<void> check_writer(const DatabaseState& state, const LocalWriter& writer) {
  if (writer.refusal) return fail(*writer.refusal);
  if (writer.kind != LocalWriter::Kind::ungranted) return {};
  if (state.context.mode == MountMode::read_only)
    return fail(ErrorCode::precondition_failed, "The mount is read-only.");
  return fail(ErrorCode::precondition_failed, "The transaction does not have the write lock.");
}

Result<void> send_commit(DatabaseState& state, std::unique_lock<std::mutex>& lock,
                         const HeldCommit& commit) {
  state.is_committing = true;
  // A step has a time limit.
  state.changed.wait(lock, [&state] { return !state.is_stepping; });
  const fuse::Clock::time_point sent = fuse::Clock::now();
  const ReadConfirmations::Ticket last_read = state.confirmations.last_drawn();
  PageStepHead head = state.step_head(PageAction::commit);
  head.sequence = ++state.sequence;
  head.keeps_lock = state.cluster_lock.is_kept_after_commit(sent);
  head.digest_before = commit.digest_before;
  head.digest_after = commit.digest_after;
  const CommitPages pages{
      .count = commit.pages.size(),
      .page_bytes = state.replica.database().page_bytes(),
      .read = [&](std::size_t place) { return state.replica.read_page(commit, place); }};
  lock.unlock();
  Result<void> done = state.client.commit(head, pages);
  lock.lock();
  if (!obeys(MountRule::hold_commit)) done = {};
  state.is_committing = false;
  state.changed.notify_all();
  if (done) {
    state.current_at = sent;
    state.awaited_since.reset();
    state.confirmations.confirm(last_read, fuse::Clock::now());
  } else if (done.error().outcome == Outcome::unknown && obeys(MountRule::settle_first)) {
    state.unsettled = head.sequence;
  }
  if (done && !head.keeps_lock) {
    state.cluster_lock.forget();
  } else if (done && fuse::Clock::now() < sent + kUndisturbedCommit) {
    state.cluster_lock.confirm(sent);
  } else {
    state.cluster_lock.distrust();
  }
  return done;
}

Result<void> check_helpers_commit(const DatabaseState& state, const HeldCommit& commit) {
  if (state.applying == commit.digest_after) return {};
  return fail(ErrorCode::precondition_failed, ErrorReason::pages_stale,
              "The pages that were fetched do not fit the replica.");
}

Result<void> write_as(DatabaseState& state, std::unique_lock<std::mutex>& lock,
                      LocalWriter::Kind kind, std::uint64_t at, std::string_view bytes) {
  const Result<std::optional<HeldCommit>> held = state.replica.write_wal(at, bytes);
  if (!held) return fail(held);
  if (!*held) return {};
  const HeldCommit& commit = **held;
  if (state.writer && state.writer->has_committed && commit.digest_after == commit.digest_before) {
    state.replica.accept_padding(commit);
    return {};
  }
  const Result<void> done = kind == LocalWriter::Kind::helper ? check_helpers_commit(state, commit)
                                                              : send_commit(state, lock, commit);
  if (!done) {
    const Result<void> spoiled = state.replica.refuse(commit);
    return spoiled ? done : spoiled;
  }
  state.replica.accept(commit);
  state.modified_at = std::chrono::system_clock::now();
  state.wal_reads = 0;
  if (state.writer) {
    state.writer->has_committed = true;
  } else {
    state.doubtful = state.replica.last_pages();
    state.is_behind = true;
  }
  return {};
}

}  // namespace

Result<void> write_to_wal(DatabaseState& state, std::unique_lock<std::mutex>& lock,
                          std::uint64_t process, std::uint64_t at, std::string_view bytes) {
  // It may have lost its locks without knowing. Its rollback then takes the frames of other writers
  // out of the WAL index.
  if (!state.writer || state.is_committing ||
      (state.writer->owner != process && state.locks.is_process(state.writer->owner) &&
       obeys(MountRule::only_writer_writes))) {
    const auto refused = not_by_sqlite();
    if (obeys(MountRule::only_writer_writes)) state.end(refused.error());
    return refused;
  }
  state.writer->written_end = std::max(state.writer->written_end, at + bytes.size());
  Result<void> done = check_writer(state, *state.writer);
  if (done) done = write_as(state, lock, state.writer->kind, at, bytes);
  if (done) return done;
  if (state.writer) state.writer->refusal = done.error();
  state.note_failure(done.error().outcome == Outcome::unknown
                         ? "a commit has failed, and may still take effect"
                         : "a transaction was refused",
                     done.error());
  return done;
}

}  // namespace quorate::mount
