// Compacts the log entries that no member needs any more.
//
// Threads: the control thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "core/lanes/lanes.hpp"
#include "core/node/consensus_driver.hpp"
#include "core/node/node.hpp"
#include "core/services/cluster_state.hpp"
#include "core/services/node_runtime.hpp"

namespace quorate {

class LogCompactor {
 public:
  LogCompactor(const NodeRuntime& node, const ClusterState& cluster, ConsensusDriver& driver,
               Lanes& lanes)
      : node_(node), cluster_(cluster), driver_(driver), lanes_(lanes) {}

  // Compacts what has become durable, and keeps an idle anchor from holding the log.
  void maintain();
  // Has all databases flushed soon.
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
  // Also has the databases flushed, and then compacts more.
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
  ConsensusDriver& driver_;
  Lanes& lanes_;
  // See CatalogCheckpoints::periods().
  std::uint64_t periods_ = 0;
  Index durable_ = 0;
  // For the compaction after the next flush.
  Drops next_drops_ = Drops::durable;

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
