// Gives quorum and dual_write on a database that replicates itself: it says whether a transaction
// may commit, and when a commit may be acknowledged
// (docs/internals/decisions/0023-modes-on-postgresql.md).
//
// Thread-safe. Calls block; those that arrive together share one request to the database.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "core/data/answers.hpp"
#include "core/storage/replication_view.hpp"
#include "protocol/sql/consistency_mode.hpp"

namespace quorate {

class SharedMode {
 public:
  using Clock = std::chrono::steady_clock;

  // `servers` counts the leader, too. If it is 0, those that the URI names are all.
  SharedMode(ConsistencyMode mode, std::size_t servers, std::unique_ptr<ReplicationView> view);

  ConsistencyMode mode() const { return mode_; }
  std::size_t servers() const { return servers_; }

  // Whether the database is set up for the mode. A missing standby is no error. Errors:
  // malformed_request; node_unavailable, if that may change.
  Result<void> check_setup();

  // Whether a commit would get the confirmations of `mode`, as seen no earlier than `since`. Waits
  // for that until `latest`, but asks at least once. Error: node_unavailable, not applied.
  Result<void> admit(ConsistencyMode mode, Clock::time_point since, Clock::time_point latest);

  // Waits until enough servers have all up to `position`, and returns which. Error:
  // node_unavailable with an unknown outcome, at `latest` or if the leader has changed.
  Result<WriteNodes> confirm(ConsistencyMode mode, Position position, Clock::time_point latest);

  // Returns the names of the standbys that should follow the leader and do not.
  std::vector<std::string> find_missing();

 private:
  struct Look {
    Replication replication;
    // What the leader had a while ago. A standby without it does not keep up.
    std::uint64_t due = 0;
    std::vector<std::string> missing;
  };

  Result<Look> look(Clock::time_point since);
  Look note(Replication replication);
  // Returns why the standbys do not give `mode` for all up to `index`; empty if they do.
  std::string find_shortfall(ConsistencyMode mode, const Look& seen, std::uint64_t index) const;
  void prompt();

  const ConsistencyMode mode_;
  const bool is_counted_by_uri_;
  const std::size_t servers_;

  std::mutex mutex_;
  // All of the following are guarded by mutex_.
  const std::unique_ptr<ReplicationView> view_;
  Result<Look> last_ = fail(ErrorCode::node_unavailable, "The standbys are not known yet.");
  // When the last look began or, if it failed, ended.
  Clock::time_point looked_;
  Clock::time_point prompted_;
  std::uint64_t due_ = 0;
  // Becomes due next, and when the leader had it.
  Position next_due_;
  Clock::time_point next_due_seen_;
  // Of the standbys that were seen last, including the missing ones.
  std::vector<std::string> known_names_;
};

}  // namespace quorate
