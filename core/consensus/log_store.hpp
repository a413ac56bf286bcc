// Stores the log and the HardState of one participant.
//
// Threads: used by the consensus thread only; blocks for disk I/O.
// Durability: when write() returns, the whole change is on stable storage. After a crash during the
// call, either all of it is there or none. A failed write leaves the store unusable, and the
// participant must stop: a disk that lied is not trusted again.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "core/consensus/types.hpp"

namespace quorate {

// What the store holds on start.
struct StoredLog {
  // Drawn at random when the store was created.
  Instance instance = 0;
  HardState hard_state;
  // The last compacted entry; {0, 0} if nothing has been compacted.
  Position base;
  // As of `base`. A log without any membership belongs to no cluster yet.
  Membership membership;
  Index last_index = 0;
  // The first entry of each run of equal terms after `base`, ascending.
  std::vector<Position> term_starts;
  // The memberships set by entries after `base`, ascending.
  std::vector<std::pair<Index, Membership>> memberships;

  bool belongs_to_cluster() const { return !membership.members.empty() || !memberships.empty(); }
  // Committed or not.
  const Membership& latest_membership() const {
    return memberships.empty() ? membership : memberships.back().second;
  }
  // The last entry. The node with the greatest one can get the votes of all others (Raft §5.4.1).
  Position last() const {
    return {.index = last_index, .term = term_starts.empty() ? base.term : term_starts.back().term};
  }
};

// One atomic, durable change: first truncates, then appends.
struct LogWrite {
  std::optional<HardState> hard_state;
  // Removes this entry and all entries after it.
  std::optional<Index> truncate_from;
  // Contiguous, starting right after the last remaining entry.
  std::vector<Entry> append;
  bool empty() const { return !hard_state && !truncate_from && append.empty(); }
};

// What LogStore::check() has found.
struct LogCheck {
  // Where to continue; nullopt at the end of the log.
  std::optional<std::uint64_t> next;
  // Compacting up to this entry removes the damage. 0: there is none, or it is removed already.
  Index damaged_through = 0;
};

class LogStore {
 public:
  virtual ~LogStore() = default;

  // Errors: io_error, corrupt (a checksum does not match).
  virtual Result<StoredLog> load() = 0;

  virtual Result<void> write(const LogWrite& change) = 0;

  // Takes the disk space for a next write with this many bytes of entries. A failed write stops the
  // participant, so a follower accepts entries only after this has succeeded. Errors: disk_full,
  // also if there is no room to apply the entries after the earlier ones that still have to be; the
  // store stays usable. io_error.
  virtual Result<void> allocate(std::size_t /*bytes*/, std::size_t /*unapplied_bytes*/) {
    return {};
  }

  // Returns the entries from `first` to `last`, inclusive: at least one, then as many as fit into
  // `max_bytes`. They must have been written and not compacted. Errors: io_error, corrupt.
  virtual Result<std::vector<Entry>> read(Index first, Index last, std::size_t max_bytes) = 0;

  // Drops all entries up to and including `base`, which becomes the new base, and stores the
  // membership as of that entry. Need not be durable and must be fast: later writes may remove the
  // entries step by step.
  virtual Result<void> compact(Position base, const Membership& membership) = 0;

  // Reads a small part of the log back from the disk. `from` is 0 or LogCheck::next. Errors: those
  // of write().
  virtual Result<LogCheck> check(std::uint64_t /*from*/) { return LogCheck{}; }

  // Checks that this process may speak for the participant that owns the log. Called after each
  // write, and before anything that depends on it is sent. An error stops the participant in this
  // process.
  virtual Result<void> check_owner() { return {}; }

  // Returns the approximate size of the retained entries on disk. Cheap.
  virtual std::uint64_t bytes() = 0;

  // Durably restarts the log at `base`, the position of a snapshot. If the log contains exactly
  // that entry, the entries after it are kept; otherwise all are dropped (Raft §7). The HardState
  // is kept, so that the participant remembers its promises.
  virtual Result<void> install(Position base, const Membership& membership) = 0;
};

}  // namespace quorate
