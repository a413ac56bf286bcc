// Transfers snapshots between nodes: sends one to a node that needs it, chunk by chunk, and
// receives one. Blocks that the receiver's own copy has at the same offset are not sent. A received
// snapshot is installed when the node is reopened. Until then, the node's log and content stay as
// they are.
//
// Threads: the writer thread; snapshots are made and read on the reader executor.
#pragma once

#include <atomic>
#include <map>
#include <optional>
#include <string>

#include "core/host/cluster_state.hpp"
#include "core/host/consensus.hpp"
#include "core/host/node_health.hpp"
#include "core/host/node_runtime.hpp"
#include "core/replica/last_copy.hpp"
#include "core/replica/replica_verifier.hpp"
#include "core/storage/engine_files.hpp"
#include "core/storage/snapshot_store.hpp"
#include "core/storage/space_reserve.hpp"
#include "core/writing/replica_progress.hpp"

namespace quorate {

class SnapshotTransfer {
 public:
  // For `is_distrusted`, see ReplicaOptions::repair.
  SnapshotTransfer(const NodeRuntime& node, const ClusterState& cluster, NodeHealth& health,
                   const Consensus& consensus, SpaceReserve* reserve, EngineFiles& files,
                   SnapshotStore& store, const ReplicaProgress& progress, ReplicaVerifier& verifier,
                   LastCopy& last_copy, bool is_distrusted)
      : node_(node),
        cluster_(cluster),
        health_(health),
        consensus_(consensus),
        reserve_(reserve),
        files_(files),
        store_(store),
        progress_(progress),
        verifier_(verifier),
        last_copy_(last_copy),
        is_distrusted_(is_distrusted) {}

  // Fetches a snapshot of index `at_least` or later from that node, unless one is on its way
  // already.
  void fetch(const NodeId& source, Index at_least);
  void handle(const NodeId& from, SnapshotChunk& chunk);
  void handle(const NodeId& from, SnapshotRequest& request);

  // Requests missing chunks again, and starts to replace content that is not trusted.
  void maintain();

  // Where the receiver of the snapshot that is being made or sent will continue in the log.
  // nullopt: there is none.
  std::optional<Index> log_needed_from() const;
  // [any] Whether it receives a snapshot, because the leader has compacted the entries it lacks.
  bool is_fetching() const { return is_fetching_; }
  // Whether it neither receives a snapshot nor is in the middle of sending one.
  bool is_idle() const;

 private:
  struct Fetch {
    NodeId source;
    std::uint64_t token = 0;
    Index at_least = 0;
    // Set once a chunk has arrived.
    std::optional<SnapshotInfo> info = {};
    std::uint64_t received = 0;
    std::uint64_t requested = 0;
    // Bytes that were already there when the fetch began.
    std::uint64_t began_at = 0;
    // Chunks that arrived out of order, by offset.
    std::map<std::uint64_t, std::string> early = {};
    // What the own copy has for each chunk that is requested and not stored yet, by offset.
    std::map<std::uint64_t, std::string> guesses = {};
    // Bytes that were taken from the own copy, and bytes that the source has sent.
    std::uint64_t reused = 0;
    std::uint64_t fetched = 0;
    std::int64_t asked_us = 0;
    std::int64_t progress_us = 0;
    std::int64_t began_us = 0;
  };
  struct Lent {
    SnapshotInfo info;
    std::int64_t used_us = 0;
    // The nodes that were sent its last chunk, with the token of that fetch.
    std::map<NodeId, std::uint64_t> sent_to = {};
  };

  void begin_fetch(const NodeId& source, Index at_least);
  void request_chunks();
  void send_request(SnapshotRequest request);
  Result<std::optional<std::string>> unpack(SnapshotChunk& chunk) const;
  void continue_fetch();
  bool awaits_log() const;
  void finish_fetch();
  void abandon_fetch(const Error& why);
  void repair_if_possible();
  void make_snapshot();

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  NodeHealth& health_;
  const Consensus& consensus_;
  SpaceReserve* const reserve_;
  EngineFiles& files_;
  SnapshotStore& store_;
  const ReplicaProgress& progress_;
  ReplicaVerifier& verifier_;
  LastCopy& last_copy_;
  const bool is_distrusted_;
  // [any]
  std::atomic<bool> is_fetching_ = false;
  std::optional<Fetch> fetch_;
  std::int64_t fetch_not_before_us_ = 0;
  // Somebody else has asked for a snapshot, so the log will not bring what it has.
  bool is_beyond_log_ = false;
  // A snapshot did not match its digest, perhaps because of a block from the own copy.
  bool fetches_whole_ = false;
  // The minimum index of a snapshot that replaces untrusted content; 0: not known yet.
  Index repair_from_ = 0;
  std::optional<Lent> lent_;
  // While a snapshot is made: it will be of this index or later.
  std::optional<Index> making_from_;
  // The latest request of each node that waits for it.
  std::map<NodeId, SnapshotRequest> awaiting_;
  // Why the last one could not be made, until a node that wants it has been told.
  std::optional<Error> not_made_;
};

}  // namespace quorate
