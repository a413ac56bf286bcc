// Replaces the database of all data nodes with a base. The base travels through the log in chunks,
// which every data node stores beside its database. The last entry replaces the database on every
// node at the same index: the base becomes a snapshot of that index, which is installed when the
// lane is reopened (SnapshotTransfer). So a majority has the base before the restore is committed,
// and a node that misses chunks gets a snapshot from the others. The sender has checked the file;
// nodes only compare its digest. A record with neither bytes nor end discards an unfinished file.
//
// Threads: the writer thread.
#pragma once

#include <optional>

#include "core/services/cluster_state.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/write_router.hpp"
#include "core/storage/engine_files.hpp"
#include "core/storage/engine_replica.hpp"
#include "core/storage/snapshot_store.hpp"
#include "core/writing/batch_holder.hpp"
#include "core/writing/control_entries.hpp"
#include "core/writing/outcome_lookup.hpp"

namespace quorate {

// Returns what a restore stores about itself in the new database.
std::vector<KeyedOutcome> outcomes_of_restore(const RestoreEnd& end, const WriteReceipt& receipt);

// Makes the store's complete snapshot of the file that this entry ends, which must be whole.
// Errors: those of the store.
Result<void> make_replacement(const Entry& entry, const RestoreEnd& end, EngineReplica& engine,
                              EngineFiles& files, SnapshotStore& store);

class ReplicaRestore final : public RestoreGate {
 public:
  ReplicaRestore(const NodeRuntime& node, const ClusterState& cluster, WriteRouter& router,
                 EngineReplica& engine, EngineFiles& files, SnapshotStore& store, BatchHolder& held,
                 const OutcomeLookup& outcomes);

  // As leader: returns nullopt if the record may be proposed, otherwise its outcome. The last
  // record may be proposed once the whole file is here.
  std::optional<Result<WriteReceipt>> outcome_of(const RestoreRecord& record) const override;

  // Returns true if the new database is ready and the lane must be reopened to install it, false if
  // the record was only a chunk.
  Result<bool> apply(const RestoreRecord& record, const Entry& entry);

  // As leader: discards an unfinished file that receives no more chunks.
  void maintain();

 private:
  Result<bool> has_all_of(const RestoreEnd& end) const;
  Result<void> take_chunk(const RestoreRecord& chunk);
  void drop();

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  WriteRouter& router_;
  EngineReplica& engine_;
  EngineFiles& files_;
  SnapshotStore& store_;
  BatchHolder& held_;
  const OutcomeLookup& outcomes_;
  // When the last chunk of an unfinished file arrived; nullopt if there is no such file.
  std::optional<std::int64_t> last_chunk_us_;
};

}  // namespace quorate
