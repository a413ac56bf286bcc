// Lists all that crosses the line from a node to one of its replicas. Everything here exists once
// for each node, and outlives the replicas. Only constructors that put parts together take the
// whole list; a part gets the members that it uses.
#pragma once

#include "base/util/stall_watch.hpp"
#include "core/host/cluster_state.hpp"
#include "core/host/consensus.hpp"
#include "core/host/member_changes.hpp"
#include "core/host/node_accounts.hpp"
#include "core/host/node_health.hpp"
#include "core/host/node_loop.hpp"
#include "core/host/node_runtime.hpp"
#include "core/host/replica_listener.hpp"
#include "core/host/shared_space.hpp"
#include "core/host/write_router.hpp"
#include "core/storage/space_reserve.hpp"

namespace quorate {

struct ReplicaHost {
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
