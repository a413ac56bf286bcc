// Manages what all databases of a cluster share: its mode, accounts, settings, members and leader.
// A const Cluster tells only what this process already knows. It offers no way to a database.
//
// Threads. Every member may be called from any thread and returns immediately. Each callback is
// called exactly once, at the deadline at the latest (plus scheduling). It must not block: pass the
// result on to where it is needed.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "core/cluster/accounts.hpp"
#include "core/cluster/cluster_config.hpp"
#include "core/coordinator/call_options.hpp"
#include "core/data/answers.hpp"
#include "core/telemetry/core_counts.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

class Cluster {
 public:
  template <typename T>
  using Callback = std::move_only_function<void(Result<T>)>;

  virtual ~Cluster() = default;

  // Switches the cluster's mode through the log. Returns the index from which it applies.
  virtual void set_mode(ConsistencyMode mode, WriteOptions options,
                        Callback<std::uint64_t> done) = 0;

  // Commits the last change that was applied to these accounts. Error: precondition_failed, if it
  // is not based on the latest version.
  virtual void set_accounts(const Accounts& accounts, WriteOptions options,
                            Callback<std::uint64_t> done) = 0;

  // Error: limit_exceeded.
  virtual void change_settings(SettingsChange change, WriteOptions options,
                               Callback<std::uint64_t> done) = 0;

  // Compares the data of all data nodes at one index. Reads everything; writes continue.
  virtual void verify(WriteOptions options, Callback<VerifyReport> done) = 0;

  // Returns the cluster as the leader sees it, or as this process does if no leader answers before
  // the deadline.
  virtual void status(WriteOptions options, Callback<ClusterStatus> done) = 0;

  // Transfers leadership to this node. Writes continue. Errors: not_found, malformed_request (it
  // cannot lead), node_unavailable.
  virtual void transfer_leadership(NodeId to, WriteOptions options,
                                   Callback<std::uint64_t> done) = 0;

  // Adds a node as a learner, which is promoted automatically once it has caught up, or removes a
  // node. Returns the index from which the change applies. Errors: not_found, identity_mismatch
  // (the id is in use), malformed_request.
  virtual void change_member(MemberCall change, WriteOptions options,
                             Callback<std::uint64_t> done) = 0;

  // Returns the users and tokens as the leader knows them. From then on, known_accounts() knows
  // them too, and known_settings() has the leader's settings.
  virtual void latest_accounts(Callback<std::shared_ptr<const Accounts>> done) = 0;

  // --- what this process knows; cheap ---

  virtual ClusterStatus known_status() const = 0;
  // As in known_status(), without the cost of the rest.
  virtual std::string known_cluster_id() const = 0;
  // `quorum` if no node of this process is a data node.
  virtual ConsistencyMode known_mode() const = 0;
  // The latest users and tokens that this process has heard of; null if it has heard of none yet.
  virtual std::shared_ptr<const Accounts> known_accounts() const = 0;
  // The same for the settings. A witness learns of a change within about a second.
  virtual std::shared_ptr<const ClusterSettings> known_settings() const = 0;
  // The outcomes of the writes that this process was asked for, and the state of its nodes.
  virtual CoreCounts counts() const = 0;
  // Succeeds if a leader is known and a node of this process has caught up with it. Errors, whose
  // messages say what each node lacks: no_leader, node_unavailable (all are down or catching up),
  // shutting_down.
  virtual Result<void> check_ready() const = 0;
};

}  // namespace quorate
