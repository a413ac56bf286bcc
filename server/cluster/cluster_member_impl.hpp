// The implementation of ClusterMember, shared by its source files.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "server/cluster/branch_choice.hpp"
#include "server/cluster/cluster_files.hpp"
#include "server/cluster/cluster_member.hpp"
#include "server/cluster/local_nodes.hpp"
#include "server/cluster/member_admission.hpp"
#include "server/cluster/shared_witness.hpp"
#include "server/peer/peer_endpoint.hpp"
#include "server/peer/peer_notes.hpp"

namespace quorate {

// Number of ticks between two requests to join, and between two notices to a new member.
inline constexpr int kTicksPerRequest = 10;

struct ClusterMember::Impl final : PeerObserver, MessageReceiver {
  // --- PeerObserver, on the endpoint's thread ---
  // Once this node belongs to a cluster, the endpoint itself refuses nodes of other clusters.
  Result<void> admit(const PeerHello& hello) override {
    if (auto allowed = admission->admit(hello); !allowed) return allowed;
    if (wanted_cluster_id.empty() || hello.cluster_id.empty() ||
        hello.cluster_id == wanted_cluster_id) {
      const std::lock_guard lock(mutex);
      return branch.admit(id, hello);
    }
    return fail(ErrorCode::identity_mismatch, "node " + hello.node + " belongs to cluster " +
                                                  hello.cluster_id + ", not to " +
                                                  wanted_cluster_id + ".");
  }
  void on_connected(const PeerHello& hello) override {
    token_holders->note(hello.node, hello.has_admin_token);
    const std::lock_guard lock(mutex);
    peers[hello.node] = hello;
    branch.note_connected(hello);
  }
  void on_disconnected(const NodeId& node) override {
    const std::lock_guard lock(mutex);
    peers.erase(node);
  }
  void on_expelled(const std::string& why) override { admission->note_expelled(why); }
  void on_note(const PeerHello& from, std::string_view bytes) override {
    notes->deliver(from, bytes);
  }

  // --- MessageReceiver, while this node belongs to no cluster; any thread ---
  void receive(Message message) override {
    const std::lock_guard lock(mutex);
    if (auto* given = std::get_if<ClusterAssignment>(&message.body)) begin = std::move(*given);
    if (const auto* reply = std::get_if<CallReply>(&message.body);
        reply != nullptr && !reply->answer)
      refusal = reply->answer.error();
  }
  void on_unreachable(const NodeId&) override {}

  std::map<NodeId, PeerHello> present_peers() {
    const std::lock_guard lock(mutex);
    return peers;
  }

  // Before the endpoint starts. Error: identity_mismatch if the files are a copy that is pointed at
  // its original's cluster.
  Result<void> check_for_original(const ClusterConfig& config, const PeerOptions& options,
                                  const Membership& stored);
  // On `move_watch`, until the node is no longer apart.
  void watch_for_move(const std::stop_token& stop, const Membership& stored);
  // On any thread, without the mutex.
  void choose_branch_if_led();

  // --- on the executor of the local nodes ---
  void tick_later();
  void tick();
  void try_to_begin();
  bool may_found(const std::map<NodeId, PeerHello>& present) const;
  Result<void> found(const std::map<NodeId, PeerHello>& present);
  Result<void> belong(const ClusterAssignment& cluster, Position base);
  NodeId whom_to_ask(const std::map<NodeId, PeerHello>& present) const;
  void ask_to_join(const NodeId& asked);
  void update_branch();
  void update_peers();
  std::string next_address(const Member& member) const;
  void tell_addresses(const Membership& membership);
  void begin_witness();
  void say_what_is_awaited() const;
  void say_why_refused(const Error& refused);
  // Returns the member that a node to be added would become, or nullopt if it is not connected.
  std::optional<Member> introduced(const NodeId& node);
  // Returns whether the node has files of this cluster but is no longer a member.
  bool was_removed(const Member& member);
  void add_once_connected(NodeId node, std::string peer, Deadline deadline,
                          Cluster::Callback<std::uint64_t> done);

  NodeId id;
  // From the configuration or the files. Set before the endpoint starts.
  std::string wanted_cluster_id;
  // Set before the endpoint starts.
  AdminTokenHolders* token_holders = nullptr;
  PeerNotes* notes = nullptr;
  // Set before the endpoint starts.
  std::optional<MemberAdmission> admission;
  // Kept open while this node belongs to no cluster.
  NodeFiles files;
  // Only changed on the executor.
  std::atomic<bool> belongs = false;
  // Only used on the executor.
  int ticks = 0;
  // Last reason for still waiting that was logged. Only used on the executor.
  std::string last_failure;
  // Only used on the executor.
  PeerHello self;
  // Membership at the last call of update_peers(). Only used on the executor.
  Membership last_membership;
  // Members removed while this process was running. Only used on the executor.
  std::map<NodeId, Instance> removed;
  // As it is stored. Only used on the executor.
  PeerRecord record;
  // As of the last update_branch(). Only used on the executor.
  bool is_apart = false;

  // Guards is_stopping, peers, branch, begin and refusal.
  std::mutex mutex;
  bool is_stopping = false;
  // Peers that are connected.
  std::map<NodeId, PeerHello> peers;
  BranchChoice branch;
  // Received and not handled yet.
  std::optional<ClusterAssignment> begin;
  std::optional<Error> refusal;

  // Declared in this order so that each is destroyed before what it uses.
  std::unique_ptr<PeerEndpoint> endpoint;
  std::unique_ptr<LocalNodes> nodes;
  // Set on the executor, with the mutex held.
  std::unique_ptr<SharedWitness> witness;
  std::jthread move_watch;
};

}  // namespace quorate
