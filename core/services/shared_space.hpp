// Tells a replica how much room it has on the disks that all databases share.
//
// Threads: the writer thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/util/error.hpp"
#include "core/storage/prepare_limits.hpp"
#include "core/storage/space_ledger.hpp"
#include "protocol/sql/consistency_mode.hpp"

namespace quorate {

// What a node says about itself while it stays behind for lack of space.
inline constexpr const char* kNoRoomForEntries =
    "Its disk has no room for the latest changes. It catches up once there is more.";

// For a leader's new writes.
class SpaceForWrites {
 public:
  // How much one batch may add to the database, and how much of it the batch may write.
  struct Room {
    std::uint64_t growth_bytes = kAnyGrowth;
    std::uint64_t write_bytes = kAnyGrowth;
    // See PrepareLimits::all_kept_bytes.
    std::uint64_t kept_bytes = kAnyGrowth;
  };

  struct EntrySize {
    std::size_t bytes = 0;
    // See ChangesPart::written_bytes.
    std::uint64_t written_bytes = 0;
    // Of the same database's entries before it, which the nodes may still have to apply.
    std::size_t earlier_bytes = 0;
    // No other part of its batch follows.
    bool is_last = true;
  };

  virtual ~SpaceForWrites() = default;

  // Whether a full disk, here or on a node that a commit needs, keeps the database from growing.
  virtual bool is_full() const = 0;
  // Whether this node's own disk is nearly full, or soon may be. The node then no longer uses space
  // only for speed.
  virtual bool is_low() const = 0;
  virtual Room room_for_batch(ConsistencyMode mode) const = 0;
  // Reserves room for an entry, to be held until it is applied or given up. Returns nullopt if it
  // must not be proposed.
  virtual std::optional<SpaceReservation> reserve(ConsistencyMode mode, EntrySize size) = 0;
  // Whether reserve() has just failed only because of what other databases have reserved. Writes
  // then wait for a moment, and the entry's should be retried.
  virtual bool waits_for_others() const = 0;
  // Whether the disks that the last batch needed were far from full.
  virtual bool is_ample() const = 0;
  virtual Error no_room(ConsistencyMode mode) const = 0;
  // Whether writes must wait for space that is being freed.
  virtual bool writes_wait() const = 0;
  // Whether transactions run one at a time, so that none fails because of the space that another
  // one needs.
  virtual bool takes_one_at_a_time() const = 0;
  virtual void take_one_at_a_time() = 0;
  // Whether the database has a size limit of its own.
  virtual bool has_size_limit() const { return false; }
};

// For committed entries.
class SpaceForEntries {
 public:
  virtual ~SpaceForEntries() = default;

  // A committed entry has failed without changing the database. Returns true if it should be
  // retried as soon as there is space.
  virtual bool waits_for_space(const Error& why) = 0;
  // Whether a committed entry waits for space on this node's disk.
  virtual bool awaits_space() const = 0;
  virtual void note_applied() = 0;
};

}  // namespace quorate
