// Transfers snapshots between nodes: sends one to a node that needs it, chunk by chunk, and
// receives one. Blocks that the receiver's own copy has at the same offset are not sent. A received
// snapshot is installed when the lane is reopened. Until then, the node's log and content stay as
// they are.
//
// Threads: the writer thread; snapshots are made and read on the reader executor.
#pragma once

#include <atomic>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/replica/replica_verifier.hpp"
#include "core/services/consensus.hpp"
#include "core/services/node_health.hpp"
#include "core/services/node_runtime.hpp"
#include "core/storage/engine_files.hpp"
#include "core/storage/snapshot_store.hpp"
#include "core/storage/space_reserve.hpp"
#include "core/writing/replica_progress.hpp"

namespace quorate {

class SnapshotTransfer {
 public:
  SnapshotTransfer(const NodeRuntime& node, NodeHealth& health, const Consensus& consensus,
                   SpaceReserve* reserve, EngineFiles& files, SnapshotStore& store,
                   const ReplicaProgress& progress, ReplicaVerifier& verifier)
      : node_(node),
        health_(health),
        consensus_(consensus),
        reserve_(reserve),
        files_(files),
        store_(store),
        progress_(progress),
        verifier_(verifier) {}

  // Fetches a snapshot of index `at_least` or later from that node, unless one is on its way
  // already. Unless it `is_beyond_log`, it is complete only once the log has come as far.
  void fetch(const NodeId& source, Index at_least, bool is_beyond_log);
  // The index of the snapshot that is complete; 0 if there is none.
  Index received_index() const { return received_index_; }
  // Whether it has begun to make one since the last call.
  bool has_begun_one() { return std::exchange(has_begun_one_, false); }
  void handle(const NodeId& from, SnapshotChunk& chunk);
  void handle(const NodeId& from, SnapshotRequest& request);

  // Requests missing chunks again.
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

  void request_chunks();
  void send_request(SnapshotRequest request);
  Result<std::optional<std::string>> unpack(SnapshotChunk& chunk) const;
  void continue_fetch();
  void finish_fetch();
  void abandon_fetch(const Error& why);
  void make_snapshot();

  const NodeRuntime& node_;
  NodeHealth& health_;
  const Consensus& consensus_;
  SpaceReserve* const reserve_;
  EngineFiles& files_;
  SnapshotStore& store_;
  const ReplicaProgress& progress_;
  ReplicaVerifier& verifier_;
  // [any]
  std::atomic<bool> is_fetching_ = false;
  std::optional<Fetch> fetch_;
  std::int64_t fetch_not_before_us_ = 0;
  bool is_beyond_log_ = false;
  // A snapshot did not match its digest, perhaps because of a block from the own copy.
  bool fetches_whole_ = false;
  Index received_index_ = 0;
  bool has_begun_one_ = false;
  std::optional<Lent> lent_;
  // While a snapshot is made: it will be of this index or later.
  std::optional<Index> making_from_;
  // The latest request of each node that waits for it.
  std::map<NodeId, SnapshotRequest> awaiting_;
  // Why the last one could not be made, until a node that wants it has been told.
  std::optional<Error> not_made_;
};

}  // namespace quorate
