// Shows how far the standbys of a database that replicates itself have come. With it, Quorate gives
// the modes on that database (core/coordinator/shared_mode.hpp).
//
// Its engine then gets transactions with Transaction::mode, and PrepareLimits::stop stays valid
// until commit() returns. commit() waits for the database's own synchronous replication, and fails
// with Outcome::unknown if it is told to stop before.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/util/error.hpp"
#include "core/cluster/position.hpp"

namespace quorate {

struct Standby {
  std::string name;
  // The index up to which it has the log on disk, and up to which its readers see it.
  std::uint64_t stored = 0;
  std::uint64_t applied = 0;
};

struct Replication {
  std::string leader;
  // What the leader has on disk.
  Position position;
  // Those that follow the leader now.
  std::vector<Standby> standbys;
  // Which setting of the database the modes need, and how to make it. Empty if none is missing.
  std::string missing_setting;
  // Why the database would not complete a commit now. Empty if it would.
  std::string obstacle;
};

// Called by one thread at a time. Calls block for a few seconds at most.
class ReplicationView {
 public:
  virtual ~ReplicationView() = default;

  // How many servers the URI names.
  virtual std::size_t named_servers() const = 0;

  // Asks the leader. Its settings must make a commit wait for `awaited` standbys. Errors:
  // node_unavailable; malformed_request, if this database or login cannot show its standbys.
  virtual Result<Replication> look(std::size_t awaited) = 0;

  // Makes the standbys report soon what they have applied. Does not wait for them.
  virtual void prompt() = 0;
};

}  // namespace quorate
