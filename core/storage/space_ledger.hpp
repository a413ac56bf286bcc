// Records the disk space that a leader has promised to its databases, so that no two are promised
// the same bytes. A database reserves before it proposes an entry. Once all nodes have applied it,
// the disks themselves show what it has used, and the rest is free again.
//
// Thread-safe. Amounts are what one node needs.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>

#include "protocol/databases/database_id.hpp"

namespace quorate {

// Ends when it is destroyed, which may be after its ledger.
using SpaceReservation = std::shared_ptr<void>;

class SpaceLedger {
 public:
  using Clock = std::chrono::steady_clock;

  // A reservation that has ended still counts for once or twice `linger`: followers apply an entry
  // after the leader, and report their free space later still.
  explicit SpaceLedger(Clock::duration linger);

  // Calls `fits` with what other databases have reserved, while nobody else can reserve. Returns
  // null if that returns false.
  SpaceReservation reserve(DatabaseId database, std::uint64_t bytes,
                           const std::function<bool(std::uint64_t)>& fits);

  // The reservations of all ledgers in this process that have not ended.
  static std::uint64_t process_bytes();

 private:
  struct Book;

  const std::shared_ptr<Book> book_;
};

}  // namespace quorate
