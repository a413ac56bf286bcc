// The guards of volumes, in a host and in the leader. The simulator of volumes (tests/volume/sim/)
// breaks each one, to prove that it would notice. As with a MountRule, the broken one is global.
#pragma once

#include <cstdint>

namespace quorate::volume {

enum class VolumeRule : std::uint8_t {
  none,

  // --- the leader ---

  // A commit is accepted only from the owner,
  check_owner,
  // not after a restore,
  check_epoch,
  // and only on the version that it was built on.
  check_version,
  // A repetition of the last commit succeeds without an effect.
  commit_once,
  // A new owner waits until the former one's lease has ended,
  wait_out_lease,
  // and is refused if that owner has committed since.
  take_at_version,
  // Blocks that a cut has detached are never read, although they are still stored.
  hide_detached_blocks,
  // The log of edits is folded before a block that it depends on is replaced or cut.
  fold_before_overwrite,

  // --- the tree ---

  // A commit has all changes up to one instant.
  ship_one_instant,
  // A call that waits is not released by a commit that began before its change.
  wait_for_own_commit,
  // A commit that has overtaken the one before it is sent again.
  resend_early_commit,
  // An edit builds only on blocks that the cluster has.
  edit_only_sent_blocks,
  // A call that waits does not succeed after the cluster has refused a commit.
  hold_after_refusal,
  // A file that is renamed out of a local path is sent whole.
  send_former_local,
  // The size limit is checked before the local write.
  check_size_limit,
  // Blocks that are read from the cache are checked.
  check_cached_blocks,
  // The cache is compared by checksums after a restart or a lost ownership.
  compare_cache,
  // A standby starts over in a new epoch,
  restart_at_epoch,
  // and if removals that it has not seen may be forgotten.
  restart_at_horizon,

  // --- the calls that wait for the cluster with `--sync commit` ---

  // An fsync, and a write with O_SYNC.
  wait_at_fsync,
  // Closing a written file.
  wait_at_close,
  wait_at_truncate,
  // Any change of names.
  wait_at_names,
  // A write that completes or rewrites a commit frame of a WAL.
  wait_at_commit_frame,
  // A write to a WAL that cannot be parsed.
  wait_at_unknown_wal,
  wait_at_journal_header,
  // The fsync of a database waits if its transaction commits by a super-journal.
  wait_before_super_journal,
  // A write to a database without a live journal or WAL.
  wait_at_bare_database,

  // --- with `--sync fsync`, in place of those at any close, truncation and change of names ---

  wait_at_journal_removal,
  // Of a journal or a database.
  wait_at_sqlite_truncation,

  // --- the WALs that bypass FUSE ---

  // Their commits are in the tree before a response gets its ticket,
  mirror_before_ticket,
  // and before any later change.
  mirror_before_change,
  // They are also there before a call waits for a commit.
  mirror_before_wait,
  // So is a new header that has no commit yet.
  mirror_wal_header,
  // So is a commit that was never published, once another handle opens the WAL,
  mirror_tail_at_open,
  // and once the last one that bypasses FUSE is released.
  mirror_tail_at_release,
  // An index counts only if it has the WAL's salts, and the WAL has its frames.
  check_wal_index,
  // The new commits of several become visible together.
  publish_wals_together,
  // The end of commits with blank checksums is recorded.
  mend_passed_wal,

  // --- the owner ---

  // The command starts after a linearizable catch-up that follows the takeover,
  catch_up_first,
  // after the checksums of each WAL are mended up to its last commit frame,
  mend_wal,
  // and after the journals of an unfinished transaction no longer depend on their super-journal.
  settle_super_journals,
  // The command is frozen before the lease ends,
  freeze_in_time,
  // and continues only after a commit has shown that no takeover is under way.
  commit_before_thaw,
  // An owner sends all its changes before it releases the volume.
  ship_before_release,
  // With `--sync response`, a response waits until all earlier changes are committed,
  hold_responses,
  // and leaves only under a valid lease.
  respond_under_lease,

  // --- the service ---

  // An owner leaves the volume to a standby if its cache hangs,
  yield_when_stalled,
  // or if its commits do not arrive.
  yield_when_stuck,
  // The status fails while an owner gets nothing committed.
  name_stalled_owner,
};

inline VolumeRule& broken_volume_rule() {
  static constinit VolumeRule rule = VolumeRule::none;
  return rule;
}

inline bool obeys(VolumeRule rule) {
  return broken_volume_rule() != rule;
}

}  // namespace quorate::volume
