// Lets a replica use the Raft group and the log that all databases of a node share.
//
// Threads: members may be called from any thread and return immediately. Callbacks must not block.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "core/consensus/raft.hpp"

namespace quorate {

struct Leadership {
  Role role = Role::follower;
  Term term = 0;
  // Empty if unknown.
  NodeId leader = {};
  // On the leader: the index of the first entry of its term.
  Index term_start = 0;
  bool operator==(const Leadership&) const = default;
};

// The state of Raft after the latest step.
struct ConsensusView {
  Leadership leadership;
  Index commit = 0;
  // The commit index last reported by a leader in this node's current run; 0 if none yet.
  Index leader_commit = 0;
  TimeUs last_leader_contact = 0;
  Index last_index = 0;
  // Index of the last compacted entry.
  Index base = 0;
  // The latest in the log, committed or not. Never null once the driver has started.
  std::shared_ptr<const Membership> membership;
  Index membership_index = 0;
  // Approximate.
  std::uint64_t log_bytes = 0;
  // The leader has entries that the disk has no room for.
  bool refuses_entries = false;
  std::map<NodeId, Raft::PeerView> peers;
};

class Consensus {
 public:
  using ProposalCallback = std::move_only_function<void(ProposalAnswer)>;
  using ReadCallback = std::move_only_function<void(ReadAnswer)>;

  virtual ~Consensus() = default;

  // Proposes an entry. `done` is called before the entry is delivered as committed, and not at all
  // if the node stops.
  virtual void propose(Proposal proposal, ProposalCallback done) = 0;
  // Confirms leadership for a linearizable read (thesis §6.4). The answer is unconfirmed if the
  // node stops.
  virtual void read_index(ReadCallback done) = 0;
  // Reads an entry back from the log. `done` is called on the consensus thread, and not at all if
  // the node stops.
  virtual void read(Index index, std::move_only_function<void(Entry)> done) = 0;
  // Reads entries from `first` on: at least one, and about 1 MiB. `last` must be committed.
  // `done` is called like that of read(). Error: not_found, if the log does not have `first`.
  using EntriesCallback = std::move_only_function<void(Result<std::vector<Entry>>)>;
  virtual void read_some(Index first, Index last, EntriesCallback done) = 0;
  virtual ConsensusView view() const = 0;
};

}  // namespace quorate
