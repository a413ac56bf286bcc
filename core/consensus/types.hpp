// The types of the consensus protocol, Raft (Ongaro, Ousterhout: "In Search of an Understandable
// Consensus Algorithm", and Ongaro's thesis "Consensus: Bridging Theory and Practice").
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "core/cluster/membership.hpp"
#include "core/cluster/position.hpp"
#include "protocol/databases/database_id.hpp"

namespace quorate {

using Index = std::uint64_t;
using Term = std::uint64_t;
// Microseconds on a monotonic clock.
using TimeUs = std::int64_t;

// A node that lags by no more entries than this counts as caught up.
inline constexpr Index kCaughtUpLag = 1'000;

enum class EntryKind : std::uint8_t {
  // Opens a term (Raft §8).
  noop = 0,
  // Transactions, see core/wire/batch_codec.hpp.
  batch = 1,
  // Changes the cluster's ConsistencyMode.
  mode = 2,
  // Changes nothing; marks an index at which all nodes are compared.
  barrier = 3,
  // The members from this entry on, see core/cluster/membership.hpp.
  membership = 4,
  // A chunk of a file that is to replace the data, or its end, see core/wire/batch_codec.hpp.
  restore = 5,
  // A change of the users and tokens that `main` stores, see core/catalog/state_in_main.hpp.
  accounts = 6,
  // Creates, changes or drops Entry::database, or changes the accounts or the settings. See
  // core/catalog/catalog.hpp.
  catalog = 7,
};

// Whether an entry of this database can have this kind.
inline bool is_kind_for(EntryKind kind, DatabaseId database) {
  if (database == kMainDatabase) return kind < EntryKind::catalog;
  return kind <= EntryKind::catalog && kind != EntryKind::mode && kind != EntryKind::membership &&
         kind != EntryKind::accounts;
}

struct Entry {
  Index index = 0;
  Term term = 0;
  EntryKind kind = EntryKind::noop;
  // Never null; shared by the log, messages and the applying thread.
  std::shared_ptr<const std::string> payload;
  // Other databases have the kinds noop, batch, barrier, restore and catalog.
  DatabaseId database = kMainDatabase;

  std::size_t bytes() const { return payload->size() + 64; }
  Position position() const { return {.index = index, .term = term}; }
};

inline std::size_t bytes_of(std::span<const Entry> entries) {
  std::size_t bytes = 0;
  for (const Entry& entry : entries) bytes += entry.bytes();
  return bytes;
}

// What a participant must never forget (Raft figure 2, "persistent state").
struct HardState {
  Term term = 0;
  // The node that got this node's vote in `term`; empty if none did.
  NodeId voted_for;
  bool operator==(const HardState&) const = default;
};

// RequestVote, and its trial run that changes nothing (pre-vote, thesis §9.6).
struct VoteRequest {
  bool pre = false;
  // The leader has asked for this election (thesis §3.10), so stickiness does not apply.
  bool transfer = false;
  // The term of the election; in a pre-vote, the term after the sender's own.
  Term term = 0;
  // The candidate's last entry, which is durable before this message is sent.
  Position last_log = {};
};

struct VoteReply {
  bool pre = false;
  // The replier's actual term.
  Term term = 0;
  // Echoed from the request.
  Term request_term = 0;
  bool granted = false;
};

// AppendEntries; without entries, it is a heartbeat.
struct AppendRequest {
  Term term = 0;
  Position previous = {};
  std::vector<Entry> entries = {};
  Index commit = 0;
  // Round of leadership confirmation, for reads.
  std::uint64_t round = 0;
};

struct AppendReply {
  // The replier's actual term.
  Term term = 0;
  // Echoed from the request.
  Term request_term = 0;
  bool success = false;
  // On success: up to this index, the log is durable here and equal to the leader's.
  Index match = 0;
  // On failure: previous.index of the request.
  Index rejected = 0;
  // On failure: where the logs may agree (the last entry here whose term is at most previous.term).
  Position hint = {};
  std::uint64_t round = 0;
};

// Sent instead of AppendEntries to a member whose next entries have been compacted: it must fetch a
// snapshot at `base` or later. Also serves as a heartbeat. The AppendReply reports success once the
// member has reached `base`, and failure until then.
struct SnapshotOffer {
  Term term = 0;
  Position base = {};
  Index commit = 0;
  // As of `base`. A witness needs nothing else, because it has no data.
  Membership membership = {};
  std::uint64_t round = 0;
};

// Leadership transfer (thesis §3.10): the receiver, whose log equals the leader's, campaigns at
// once.
struct TimeoutNow {
  Term term = 0;
};

using RaftBody =
    std::variant<VoteRequest, VoteReply, AppendRequest, AppendReply, SnapshotOffer, TimeoutNow>;

struct RaftMessage {
  NodeId from;
  NodeId to;
  RaftBody body;
  // Instance of the sender.
  Instance instance = 0;
};

enum class Role { follower, pre_candidate, candidate, leader };

}  // namespace quorate
