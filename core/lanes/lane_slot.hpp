// What a node keeps about one database from one of its lanes to the next, and what waits for the
// next one. Not thread-safe.
#pragma once

#include <memory>
#include <vector>

#include "core/lanes/lane.hpp"

namespace quorate {

// Work for a lane. It is called on any thread, may use the members marked [any], and must not
// block.
using LaneVisit = std::move_only_function<void(Result<Lane*>)>;

struct LaneSlot {
  enum class Phase : std::uint8_t { closed, queued, opening, open, closing };

  struct Visitor {
    std::int64_t deadline_us = 0;
    // Other nodes may also talk to a lane that is being repaired.
    bool is_client = false;
    LaneVisit visit;
  };

  bool is_stalled() const {
    return (role != nullptr && role->stall_watch().is_stalled()) ||
           (runtime != nullptr && runtime->watch().is_stalled());
  }
  // Forgets the waiting entries. The next lane reads them from the log.
  void drop_backlog();
  // Tells a lane that is about to be opened what is known from earlier ones.
  void prepare(ReplicaOptions& replica);
  void complete(OpenedLane& opened, const LaneServices& services);
  // Decides how the next lane is opened, and when. Returns whether the failure is repeated.
  bool note_down(NodeState state, const Error& why, const LaneServices& services);

  Phase phase = Phase::closed;
  // Null before the first lane.
  LaneRole* role = nullptr;
  // Its lane needs no place, and is never asked to close.
  bool never_closes = false;
  // Set from `opening` to `closing`. The opener and the lane use the runtime.
  std::shared_ptr<LaneRuntime> runtime = {};
  std::unique_ptr<LaneOpener> opener = {};
  std::unique_ptr<Lane> lane = {};
  std::int64_t used_us = 0;
  // When the lane was asked to close.
  std::optional<std::int64_t> asked_us = {};

  // The last entry that a lane has been given, or that has been dropped.
  Index given = 0;
  std::vector<LaneDelivery> backlog = {};
  std::vector<Visitor> visitors = {};

  // See Lane::Lane().
  Position proposed = {};
  // See ReplicaStart. nullopt before the first lane.
  std::optional<Index> outcomes_from = {};
  // A lane may have left writes undecided up to this term.
  Term failed_in = 0;
  // The size of the database when its lane was closed.
  std::optional<std::uint64_t> bytes = {};

  bool is_dropped = false;
  // A snapshot is ready.
  bool must_reopen = false;
  // See ReplicaOptions.
  bool is_distrusted = false;
  // Why and with which digest a lane last failed, and how long the next one waits.
  std::pair<std::string, std::uint64_t> failure = {};
  std::int64_t delay_us = 0;
};

}  // namespace quorate
