// Finds out what the files of a replica hold, and whether they can be trusted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/consensus/log_store.hpp"
#include "core/consensus/rules.hpp"
#include "core/storage/replicated_engine.hpp"
#include "core/storage/snapshot_store.hpp"
#include "core/writing/outcome_memory.hpp"

namespace quorate {

struct ReplicaOptions {
  // Its database must have metadata.
  std::unique_ptr<ReplicatedEngine> engine;
  std::unique_ptr<SnapshotStore> snapshots;
  // The database is not trusted and must be replaced, see NodeState::repairing.
  bool repair = false;
  // Another program may have changed the database since this node last had it.
  bool is_altered = false;
  // See DeferredBatches. Not for `main`, whose position and digest the node reports as a pair.
  bool may_defer = false;
  // Set by load_replica(), see ContentReport::copied_at.
  Index copied_at = 0;
  // Size of the changes that one log entry holds, approximately.
  std::size_t part_bytes = 0;
  std::shared_ptr<OutcomeMemory> outcomes = std::make_shared<OutcomeMemory>();
  // Tests only. Stands for the CPU time of the writer thread.
  std::function<std::int64_t()> writer_cpu_us = {};
};

// Lets the lane of `main` be reopened while its node runs. Both calls block.
struct MainFiles {
  // Sets the engine, which has a meta, the snapshots, and `repair` if they are not trusted.
  std::function<Result<void>(ReplicaOptions&)> open = {};
  // Records why the files are not trusted, for the next start too. Empty: they are.
  std::function<void(const std::string& why)> distrust = {};
};

// Where a replica resumes.
struct ReplicaStart {
  // The last position that is certainly committed. While the database is being repaired, the leader
  // tells what follows.
  Position applied;
  // The last entry that the log has compacted.
  Index log_base = 0;
  // The node's term.
  Term term = 0;
  // The database is as of an entry in the log.
  bool fits_log = true;
  // ReplicaOptions::outcomes has what was applied after this index.
  Index outcomes_from = 0;
};

struct OpenedReplica {
  bool repairs() const { return !repair_reason.empty(); }

  ClusterMeta meta;
  StoredLog log;
  ReplicaStart start = {};
  // Why the database must be replaced; empty if it need not.
  std::string repair_reason = {};
};

// Puts a completely received snapshot in the database's place, and returns whether there was one.
// The caller removes it from the store. Blocks. Errors: io_error, disk_full, corrupt (it was
// unusable, and is deleted).
Result<bool> restore_completed(ReplicaOptions& options);

// For a node that starts, and its `main`. Installs a completely received snapshot, if there is one,
// then reads the engine's metadata and the log, and replays what a crash has left missing in parts
// of the engine. Blocks. Errors: io_error, corrupt (also if the log is older than the database),
// disk_full.
Result<OpenedReplica> load_replica(ReplicaOptions& options, LogStore& log, const NodeId& node,
                                   std::optional<Rule> broken);

}  // namespace quorate
