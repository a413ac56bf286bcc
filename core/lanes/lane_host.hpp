// Lists what the lanes of a node share. All of it outlives them, and may be used on any thread.
#pragma once

#include <functional>

#include "core/host/node_accounts.hpp"
#include "core/host/write_router.hpp"
#include "core/lanes/catalog_checkpoints.hpp"
#include "core/lanes/cluster_news.hpp"
#include "core/lanes/delivered_log.hpp"
#include "core/storage/space_reserve.hpp"
#include "core/writing/outcome_memory.hpp"

namespace quorate {

// Tells a node what has happened in its lanes. Called on any thread; must not block.
class LaneListener {
 public:
  virtual ~LaneListener() = default;
  // A lane has finished its writes, for which a leadership transfer may be waiting.
  virtual void on_lane_drained() = 0;
  // See NodeObserver::on_applied().
  virtual void on_lane_applied(DatabaseId database) = 0;
  // A database is closed to be opened again, see NodeObserver::on_down().
  virtual void on_lane_down(const DatabaseInfo& database, NodeState state, const Error& why) = 0;
  // The whole node must go down.
  virtual void on_catalog_down(NodeState state, Error why) = 0;
};

// What the node itself provides.
struct LaneOptions {
  const NodeRuntime& node;
  // Only its members marked [any].
  const ClusterState& cluster;
  const NodeAccounts& accounts;
  Consensus& consensus;
  // Only give_back().
  WriteRouter& router;
  LaneListener& listener;
  DatabaseStore& store;
  Executor& pool;
  Executor& timers;
  // Null: free disk space is not checked.
  SpaceReserve* reserve = nullptr;
  // Size of the changes that one log entry holds, approximately.
  std::size_t part_bytes = 0;
};

struct LaneHost : LaneOptions {
  const NodeCatalog& catalog;
  CatalogCheckpoints& checkpoints;
  DeliveredLog& delivered;
  const ClusterNews& news;
  // The node's term when it was opened.
  Term opened_in = 0;
  std::shared_ptr<OutcomeMemory> outcomes = std::make_shared<OutcomeMemory>();
};

}  // namespace quorate
