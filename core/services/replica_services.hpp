// Lists all that crosses the line from a node to one of its replicas. Everything here exists once
// for each node, and outlives the replicas. Only constructors that put parts together take the
// whole list; a part gets the members that it uses.
#pragma once

#include "base/util/stall_watch.hpp"
#include "core/services/cluster_state.hpp"
#include "core/services/consensus.hpp"
#include "core/services/member_changes.hpp"
#include "core/services/node_accounts.hpp"
#include "core/services/node_health.hpp"
#include "core/services/node_loop.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/replica_listener.hpp"
#include "core/services/shared_space.hpp"
#include "core/services/write_router.hpp"
#include "core/storage/space_reserve.hpp"

namespace quorate {

struct ReplicaServices {
  const NodeRuntime& node;
  const ClusterState& cluster;
  const NodeAccounts& accounts;
  NodeHealth& health;
  StallWatch& stall_watch;
  Consensus& consensus;
  NodeLoop& loop;
  WriteRouter& router;
  ReplicaListener& listener;
  const MemberChanges& members;
  SpaceForWrites& write_space;
  SpaceForEntries& entry_space;
  // Null: free disk space is not checked.
  SpaceReserve* reserve = nullptr;
};

}  // namespace quorate
