// Decides who may use a lane, and keeps those who wait until it is open.
//
// Not thread-safe: the LaneTable's mutex guards it.
#pragma once

#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/lanes/lacking_databases.hpp"
#include "core/lanes/lane_slot.hpp"

namespace quorate {

class LaneVisitors {
 public:
  // Visitors, each with its lane or its refusal.
  struct Due {
    // Call this without the mutex.
    void serve() {
      for (auto& [visit, lane] : visits) visit(std::move(lane));
    }

    SharedCount::Share use = {};
    std::vector<std::pair<LaneVisit, Result<Lane*>>> visits = {};
  };

  // Both must outlive it.
  LaneVisitors(const NodeRuntime& node, const LackingDatabases& lacking)
      : node_(node), lacking_(lacking) {}

  std::optional<Error> refusal_of(DatabaseId id, const LaneSlot& slot, bool is_client) const;
  // Returns the refusal for a further visitor, if too many wait.
  std::optional<Error> overload() const;
  void add(DatabaseId id, LaneSlot& slot, LaneSlot::Visitor visitor);
  // Those that have to wait longer stay.
  Due take_due(DatabaseId id, LaneSlot& slot);
  // The slots that have visitors.
  const std::set<DatabaseId>& visited() const { return visited_; }
  // Refuses everybody from now on.
  void stop() { is_stopped_ = true; }

 private:
  const NodeRuntime& node_;
  const LackingDatabases& lacking_;
  std::set<DatabaseId> visited_;
  std::size_t visitors_ = 0;
  bool is_stopped_ = false;
};

Error not_running(const NodeId& node);

}  // namespace quorate
