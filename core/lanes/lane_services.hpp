// Lists what the lanes of a node share. All of it outlives them, and may be used on any thread.
#pragma once

#include <functional>

#include "core/lanes/catalog_checkpoints.hpp"
#include "core/lanes/cluster_news.hpp"
#include "core/lanes/delivered_log.hpp"
#include "core/replica/replica_opening.hpp"
#include "core/services/member_changes.hpp"
#include "core/services/node_accounts.hpp"
#include "core/services/write_router.hpp"
#include "core/storage/space_reserve.hpp"

namespace quorate {

// Tells a node what has happened in its lanes. Called on any thread; must not block.
class LaneListener {
 public:
  virtual ~LaneListener() = default;
  // A leadership transfer or a compaction may be able to continue.
  virtual void wake() = 0;
  // [consensus thread] NodeCatalog::cluster() has changed.
  virtual void on_cluster_change() = 0;
  // Sends the node's report at once.
  virtual void report_progress() = 0;
  // See LogScrubber::start() and MembershipManager::yield_leadership().
  virtual void check_log() = 0;
  virtual void yield_leadership() = 0;
  // See NodeObserver::on_applied().
  virtual void on_lane_applied(DatabaseId database) = 0;
  // A database is closed to be opened again, see NodeObserver::on_down().
  virtual void on_lane_down(const DatabaseInfo& database, NodeState state, const Error& why) = 0;
  // The whole node must go down. Stops all lanes.
  virtual void on_node_down(NodeState state, Error why) = 0;
};

// What the node itself provides.
struct LaneOptions {
  const NodeRuntime& node;
  // Except on the control thread, only its members marked [any].
  const ClusterState& cluster;
  NodeAccounts& accounts;
  Consensus& consensus;
  // Only give_back().
  WriteRouter& router;
  LaneListener& listener;
  // Only changed().
  const MemberChanges& members;
  DatabaseStore& store;
  Executor& pool;
  Executor& timers;
  // See NodeOptions for these four.
  Executor& writer;
  MainFiles main_files = {};
  std::function<std::int64_t()> writer_cpu_us = {};
  // Null: free disk space is not checked.
  SpaceReserve* reserve = nullptr;
  // Size of the changes that one log entry holds, approximately.
  std::size_t part_bytes = 0;
};

struct LaneServices : LaneOptions {
  const NodeCatalog& catalog;
  CatalogCheckpoints& checkpoints;
  DeliveredLog& delivered;
  const ClusterNews& news;
  // The node's term when it was opened.
  Term opened_in = 0;
  // See LanesStart::is_active.
  bool is_active = true;
};

}  // namespace quorate
