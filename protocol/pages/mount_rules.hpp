// The guards of mounts, in a mount and in the leader. The simulator of mounts (tests/mount/sim/)
// breaks each one, to prove that it would notice. It runs a process for each seed, so unlike a Rule
// of the core, the broken one is global.
#pragma once

#include <cstdint>

namespace quorate {

enum class MountRule : std::uint8_t {
  none,

  // --- the leader ---

  // A commit is taken only on the pages that it was built on,
  check_base,
  // not after a restore,
  check_epoch,
  // and only from the owner, if there is one.
  check_owner,
  // A commit that is sent again gets the outcome of the first attempt.
  commit_once,
  // A new owner waits until the former one's lease has ended.
  wait_out_lease,

  // --- the mount ---

  // The write that completes a commit is recognised,
  find_commits,
  // and no earlier one, although the transaction has written its frames before.
  check_frames,
  // A writer that has published more than the cluster has does not return from its unlock.
  check_published,
  // SQLite publishes a commit only if the cluster has it.
  hold_commit,
  // After a commit with an unknown outcome, no write begins until that is settled.
  settle_first,
  // SQLite gets its write lock only on the cluster's latest pages.
  catch_up_first,
  // A write lock of the cluster is not relied on for longer than the leader keeps it.
  let_lock_run_out,
  // The commit of a writer that dies is applied again.
  distrust_dead_writer,
  // A commit must begin where the last accepted one ends.
  follow_last_commit,
  // The WAL restarts only if the database file has all of its commits.
  restart_when_checkpointed,
  // A write to the WAL without the write lock is refused, and ends the open files.
  only_writer_writes,
  // The database file takes only pages of accepted commits.
  only_accepted_pages,
  // Pages that are read from the cache are checked.
  check_cached_pages,
  // A recovery after a commit ends the open files.
  end_at_recovery,
  // A linearizable read waits for the leader's confirmation,
  confirm_reads,
  // and for SQLite to publish what has been confirmed.
  read_what_is_published,
};

inline MountRule& broken_mount_rule() {
  static constinit MountRule rule = MountRule::none;
  return rule;
}

inline bool obeys(MountRule rule) {
  return broken_mount_rule() != rule;
}

}  // namespace quorate
