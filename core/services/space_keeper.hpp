// Keeps a node running while its disk is nearly full (core/storage/space_reserve.hpp). The node
// frees space that it uses only for speed. As leader, it then accepts transactions that need no
// more space than the content takes now, one at a time, so that rows can still be changed and
// deleted. As follower, it reports its full disk and accepts no entries that do not fit
// (LogRoom).
//
// Threads: the writer thread.
#pragma once

#include <set>
#include <utility>

#include "core/services/cluster_state.hpp"
#include "core/services/consensus.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/shared_space.hpp"
#include "core/storage/prepare_limits.hpp"
#include "core/storage/space_reserve.hpp"

namespace quorate {

class SpaceKeeper final : public SpaceForWrites, public SpaceForEntries {
 public:
  SpaceKeeper(const NodeRuntime& node, const ClusterState& cluster, const Consensus& consensus,
              SpaceReserve* reserve)
      : node_(node), cluster_(cluster), consensus_(consensus), reserve_(reserve) {}

  // The node whose full disk keeps the content from growing: this node or, on the leader, one that
  // is needed to commit larger content. Empty if there is none.
  const NodeId& full_node() const { return full_node_; }
  // Whether this node's own disk is nearly full.
  bool is_short() const { return is_short_; }
  // Whether it still is nearly full after space has been freed.
  bool stays_short() const { return is_short_ && is_full() && !writes_wait(); }
  // Free space on this node's disk; 0 if it is not checked.
  std::uint64_t free_bytes() const { return reserve_ == nullptr ? 0 : reserve_->free_bytes(); }
  // Whether an entry waits for space on this disk, to be applied or to be logged.
  bool is_behind() const { return is_behind_; }

  // What to do now. look() is called periodically.
  struct Need {
    // Fail all queued writes with no_room().
    bool refuse_writes = false;
    // Free the space that is used only for speed.
    bool free_space = false;
    // As leader: another node is low on space, so compact the log as far as all have applied it.
    bool compact_log = false;
    // As leader: step down, because the others have no room for an entry that is not committed.
    // Nothing can follow it, and only another leader can drop it.
    bool resign = false;
  };
  Need look();
  void on_leadership_change() { full_node_.clear(); }

  // --- for replicas ---

  bool is_full() const override { return !full_node_.empty(); }
  bool is_low() const override { return is_low_; }
  Room room_for_batch(ConsistencyMode mode) const override;
  std::optional<SpaceReservation> reserve(ConsistencyMode mode, EntrySize size) override;
  bool waits_for_others() const override { return retry_us_ != 0 && node_.now_us() < retry_us_; }
  bool is_ample() const override { return is_ample_; }
  Error no_room(ConsistencyMode mode) const override;
  bool writes_wait() const override;
  bool takes_one_at_a_time() const override;
  void take_one_at_a_time() override;

  bool waits_for_space(const Error& why) override;
  bool awaits_space() const override { return awaits_space_; }
  void note_applied() override { awaits_space_ = false; }

 private:
  bool fits_alone(ConsistencyMode mode, EntrySize size) const;
  void wait_for_others();
  bool takes_part(const Member& member) const;
  NodeId find_full_node() const;
  bool is_any_copy_full() const;
  bool is_other_low() const;
  bool blocks_others(const ConsensusView& view) const;
  // Witnesses store only the log.
  enum class Stored : std::uint8_t { log, content };
  std::pair<std::uint64_t, NodeId> free_where_needed(ConsistencyMode mode, Stored stored) const;

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  const Consensus& consensus_;
  SpaceReserve* const reserve_;
  bool is_short_ = false;
  bool is_low_ = false;
  bool is_behind_ = false;
  NodeId full_node_;
  // Members that hung or needed a snapshot at the last look. Between two looks, their reports may
  // be waiting behind a long transaction.
  std::set<NodeId> sidelined_;
  // The next entry could not be applied for lack of space.
  bool awaits_space_ = false;
  std::int64_t writes_wait_until_us_ = 0;
  std::int64_t one_at_a_time_until_us_ = 0;
  // As of the last room_for_batch().
  mutable bool is_ample_ = false;
  // Since when the reservations of others have been in the way, and when to try again.
  std::int64_t crowded_since_us_ = 0;
  std::int64_t retry_us_ = 0;
  std::int64_t freed_us_ = 0;
  // When this node was last seen not to block the others.
  std::int64_t unblocked_us_ = 0;
};

}  // namespace quorate
