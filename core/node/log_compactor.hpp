// Compacts the log entries that no member needs any more.
//
// Threads: the writer thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "core/host/cluster_state.hpp"
#include "core/host/node_health.hpp"
#include "core/host/node_runtime.hpp"
#include "core/lanes/lanes.hpp"
#include "core/node/consensus_driver.hpp"
#include "core/node/node.hpp"
#include "core/replica/replica.hpp"

namespace quorate {

class LogCompactor {
 public:
  LogCompactor(const NodeRuntime& node, const ClusterState& cluster, const NodeHealth& health,
               ConsensusDriver& driver, Replica& replica, Lanes& lanes)
      : node_(node),
        cluster_(cluster),
        health_(health),
        driver_(driver),
        replica_(replica),
        lanes_(lanes) {}

  // Calls trim_now() once enough has been applied since the last checkpoint.
  void flush_if_due();
  // Up to this index, all databases survive a power failure without the log.
  Index durable() const { return std::min(replica_.durable(), lanes_.durable()); }
  Index durable_of_others() const { return lanes_.durable(); }
  // Keeps `main` from holding the log while only other databases are written. Its position moves
  // only with its own entries, so the leader gives it an empty one now and then.
  void maintain();
  // Has that done soon.
  void move_main();
  // Also has the other databases flushed soon.
  void hurry();

  // Which entries may go.
  enum class Drops : std::uint8_t {
    // Those that are durable in all databases.
    durable,
    // Those that all nodes have applied. Each keeps its own until they are durable.
    applied,
    // Also those that only a backup or a node needs that has made no progress for a while.
    all_possible,
  };
  // As leader: compacts the log on all nodes, if there is anything to compact.
  void compact_if_due(Drops drops = Drops::durable);
  // Makes the database durable first, so that more can be compacted.
  void trim_now(Drops drops);
  // Compacts the log as the leader asks.
  void handle(const NodeId& from, const CompactBelow& compact) const;

 private:
  void note_progress();
  void note_backup(Drops drops);
  Index first_needed_by_nodes(Drops drops) const;
  Index first_needed(Drops drops) const;
  Index surplus(Drops drops) const;

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  const NodeHealth& health_;
  ConsensusDriver& driver_;
  Replica& replica_;
  Lanes& lanes_;
  // See CatalogCheckpoints::periods().
  std::uint64_t periods_ = 0;
  Index lanes_durable_ = 0;
  // `main` needs an entry after this index, and a flush after its next one.
  Index needs_entry_after_ = 0;
  bool needs_flush_ = false;

  // As leader: the indexes last announced to the other members.
  Index compacted_below_ = 0;
  Index needed_from_ = 0;
  // As leader: when each member last applied something, or lacked nothing.
  struct Progress {
    Index applied = 0;
    std::int64_t at_us = 0;
  };
  std::map<NodeId, Progress> progress_;
  // As leader: the last entry in the backup, and since when a low disk has waited for more.
  Index backed_up_ = 0;
  std::optional<std::int64_t> backup_awaited_us_;
};

}  // namespace quorate
