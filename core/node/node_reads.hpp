// Reads any database of a node. A read that must include an index of the log waits until that is
// delivered, and then only for the entries of its own database.
//
// Threads: any. All members return immediately, and work as in ReadService.
#pragma once

#include <atomic>

#include "core/lanes/lanes.hpp"
#include "core/node/consensus_driver.hpp"

namespace quorate {

class NodeReads {
 public:
  template <typename T>
  using Done = ReadService::Done<T>;

  NodeReads(const NodeRuntime& node, ConsensusDriver& driver, Lanes& lanes)
      : node_(node), driver_(driver), lanes_(lanes) {}

  // From now on, every read includes this index. Calls must not overlap.
  void require(Index index) {
    if (node_.keeps(Rule::read_after_promotion)) floor_ = std::max(floor_.load(), index);
  }

  // Additional errors: those of LaneTable::visit().
  void query(DatabaseId id, Query query, Index min_index, std::int64_t deadline_us,
             Done<QueryResponse> done);
  void open_stream(DatabaseId id, Query query, Index min_index, std::int64_t deadline_us,
                   Done<std::unique_ptr<QueryStream>> done);
  void backup(DatabaseId id, std::filesystem::path target, CopyKind kind, Done<Position> done);
  void copy_before_restore(DatabaseId id, ReplacedDataWish wish, Done<bool> done);
  void stream_snapshot(DatabaseId id, const std::shared_ptr<SnapshotPipe>& pipe, bool yields);
  void when_applied(DatabaseId id, Index index, std::int64_t deadline_us, Done<void> then);
  // These two open no database.
  std::optional<Result<QueryResponse>> try_fast_query(DatabaseId id, const Query& query,
                                                      Index min_index);
  void end_moment(DatabaseId id, std::uint64_t moment);

  // Gives the guarantees of a `leader` read. Additional error: no_leader.
  void query_as_leader(DatabaseId id, QueryCall call, std::int64_t deadline_us,
                       Done<QueryResponse> done);

  // Returns an index up to which a read that starts now sees all entries of the database.
  Index current_through(DatabaseId id);
  // See Database::applied_index().
  Index own_index(DatabaseId id);

 private:
  // Gets the database's reads, and the index to wait for in them.
  using Use = std::move_only_function<void(Result<ReadService*>, Index)>;

  Index index_in(const Lane& lane, DatabaseId id, Index index) const;
  void with_reads(DatabaseId id, Index index, std::int64_t deadline_us, Use use);

  const NodeRuntime& node_;
  ConsensusDriver& driver_;
  Lanes& lanes_;
  std::atomic<Index> floor_ = 0;
};

}  // namespace quorate
