// Decides what happens when no node trusts its copy. The leader, which has the latest log, uses its
// own again and the others get it, unless that would spread damage: a copy whose pages do not match
// their checksums is refused, even if it is the only one.
//
// Threads: the writer thread; the copy is checked on the reader executor.
#pragma once

#include <string>
#include <string_view>

#include "core/cluster/accounts.hpp"
#include "core/services/cluster_state.hpp"
#include "core/services/node_health.hpp"
#include "core/services/node_runtime.hpp"
#include "core/storage/engine_reads.hpp"
#include "core/storage/engine_replica.hpp"

namespace quorate {

// What an operator can do about a database of which no node has a sound copy.
inline constexpr std::string_view kWayBack =
    "To get the data back, first repair the backup if it is failing, because a restore discards "
    "the writes that it lacks, in all databases. Then stop all nodes, move their files away, and "
    "run `quorate restore --from BACKUP --db FILE`, or `quorate cluster init --from BACKUP` if the "
    "cluster began with that command. Without a backup, leave the files in place, and run `quorate "
    "recover` to choose a copy and see what it loses.";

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
  // Has the lane reopened with its own copy, or sets refusal(). See trust_with_accounts() for
  // `accounts`.
  void use(const Accounts* accounts);
  // Why the copy cannot be used, and what to do. Empty until that is known.
  const std::string& refusal() const { return refusal_; }

 private:
  enum class Pages : std::uint8_t { unknown, being_checked, sound };

  void check_pages();
  void confirm_and_reopen(const Accounts* accounts);
  void reopen() const;
  void refuse(const std::string& why);

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  NodeHealth& health_;
  EngineReplica& engine_;
  EngineReads& engine_reads_;
  const bool fits_log_;
  Pages pages_ = Pages::unknown;
  std::string refusal_;
};

}  // namespace quorate
