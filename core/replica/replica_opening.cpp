#include "core/replica/replica_opening.hpp"

#include <algorithm>
#include <utility>

#include "core/cluster/accounts.hpp"
#include "core/replica/log_replay.hpp"

namespace quorate {
namespace {

bool has_entry(const StoredLog& log, Position position) {
  if (position.index < log.base.index || position.index > log.last_index) return false;
  Term term = log.base.term;
  for (const Position& start : log.term_starts) {
    if (start.index <= position.index) term = start.term;
  }
  return term == position.term;
}

Result<void> install_snapshot(ReplicaOptions& options, LogStore& log, std::optional<Rule> broken) {
  const Result<bool> restored = restore_completed(options);
  if (!restored) return fail(restored);
  if (!*restored) return {};
  const auto meta = options.engine->read_meta();
  if (!meta) return fail(meta);
  const auto stored = log.load();
  if (!stored) return fail(stored);
  // A log that has the entry goes on as it is. A backup may still need what came before.
  if (!has_entry(*stored, (*meta)->applied)) {
    if (auto done = log.install((*meta)->applied, (*meta)->membership); !done) return done;
  }
  if (broken == Rule::keep_promises_on_install) {
    const HardState forgetful{.term = (*meta)->applied.term, .voted_for = {}};
    if (auto done = log.write({.hard_state = forgetful}); !done) return done;
  }
  options.repair = false;
  options.copied_at = (*meta)->applied.index;
  return options.snapshots->remove_completed();
}

}  // namespace

Result<bool> restore_completed(ReplicaOptions& options) {
  const auto file = options.snapshots->completed();
  if (!file) return false;
  if (auto restored = options.engine->restore(*file); !restored) {
    if (restored.error().code != ErrorCode::corrupt) return fail(restored);
    // The file was verified, so it will never be usable. When reopened, the node fetches another
    // one.
    if (auto removed = options.snapshots->remove_completed(); !removed) return fail(removed);
    return fail(ErrorCode::corrupt, "the snapshot " + file->string() +
                                        " is damaged and was deleted; the node fetches another one "
                                        "when it starts again, if it needs one: " +
                                        restored.error().message);
  }
  return true;
}

Result<OpenedReplica> load_replica(ReplicaOptions& options, LogStore& log, const NodeId& node,
                                   std::optional<Rule> broken) {
  if (auto installed = install_snapshot(options, log, broken); !installed) return fail(installed);
  auto meta = options.engine->read_meta();
  if (!meta) return fail(meta);
  if (!*meta)
    return fail(ErrorCode::corrupt, "the database of node " + node + " has no _cluster_meta");
  auto stored = log.load();
  if (!stored) return fail(stored);
  if (!stored->belongs_to_cluster())
    return fail(ErrorCode::corrupt, "the log of node " + node + " belongs to no cluster");
  const EntryRange missing = options.engine->missing_entries();
  const Index applied = (*meta)->applied.index;
  const Index lowest = missing.empty() ? applied : std::min(applied, missing.after);
  const Index highest = missing.empty() ? applied : std::max(applied, missing.last);
  const bool is_ahead = highest > stored->last_index;
  if (is_ahead && !options.repair && broken != Rule::notice_lost_end) {
    return fail(
        ErrorCode::corrupt,
        "the log of node " + node + " has lost entries that its database holds; it must not vote");
  }
  OpenedReplica opened{.meta = std::move(**meta), .log = std::move(*stored)};
  opened.start.fits_log = opened.log.base.index <= lowest && !is_ahead;
  if (options.repair) {
    opened.repair_reason = "Its copy is not trusted.";
  } else if (!opened.start.fits_log) {
    opened.repair_reason = "Its database is at index " + std::to_string(lowest) +
                           ", but its log holds " + std::to_string(opened.log.base.index + 1) +
                           " to " + std::to_string(opened.log.last_index) + ".";
  } else if (!missing.empty() && broken != Rule::replay_missing_entries) {
    const auto replayed = replay_entries(missing, log, *options.engine);
    if (!replayed && replayed.error().code != ErrorCode::quarantined) return fail(replayed);
    if (!replayed) opened.repair_reason = replayed.error().message;
    meta = options.engine->read_meta();
    if (!meta && replayed) return fail(meta);
    if (meta && *meta) opened.meta = std::move(**meta);
  }
  if (auto accounts = decode_accounts(opened.meta.accounts); !accounts) return fail(accounts);
  opened.start.log_base = opened.log.base.index;
  opened.start.term = opened.log.hard_state.term;
  opened.start.applied = opened.repairs() ? opened.log.base : opened.meta.applied;
  opened.start.outcomes_from = opened.start.applied.index;
  return opened;
}

}  // namespace quorate
