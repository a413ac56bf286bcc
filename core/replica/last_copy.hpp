// Decides what happens when no node trusts its copy. The leader, which has the latest log, uses its
// own again and the others get it, unless that would spread damage: a copy whose pages do not match
// their checksums is used only if no other node should have one.
//
// Threads: the writer thread; the copy is checked on the reader executor.
#pragma once

#include "core/cluster/accounts.hpp"
#include "core/host/cluster_state.hpp"
#include "core/host/node_health.hpp"
#include "core/host/node_runtime.hpp"
#include "core/storage/engine_reads.hpp"
#include "core/storage/engine_replica.hpp"

namespace quorate {

bool is_only_data_node(const Membership& membership, const NodeId& node);

class LastCopy {
 public:
  // `fits_log`: when the node was opened, its content was as of an entry in the log.
  LastCopy(const NodeRuntime& node, const ClusterState& cluster, NodeHealth& health,
           EngineReplica& engine, EngineReads& engine_reads, bool fits_log)
      : node_(node),
        cluster_(cluster),
        health_(health),
        engine_(engine),
        engine_reads_(engine_reads),
        fits_log_(fits_log) {}

  // On a leader without trusted content: whether all other data nodes report the same. One that
  // cannot be asked may have better content.
  bool is_here() const;
  // Has the lane reopened with its own copy, or tells the operator why that is not possible.
  // See trust_with_accounts() for `accounts`.
  void use(const Accounts* accounts);

 private:
  enum class Pages : std::uint8_t { unknown, being_checked, sound, damaged, unusable };

  void check_pages();
  void trust_and_reopen(const Accounts* accounts);
  void reopen(ErrorCode code) const;

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  NodeHealth& health_;
  EngineReplica& engine_;
  EngineReads& engine_reads_;
  const bool fits_log_;
  Pages pages_ = Pages::unknown;
};

}  // namespace quorate
