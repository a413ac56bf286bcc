#include "core/lanes/lane_slot.hpp"

#include <algorithm>
#include <utility>

#include "base/util/backoff.hpp"

namespace quorate {

void LaneSlot::drop_backlog() {
  if (!backlog.empty()) given = backlog.back().entry.index;
  backlog.clear();
}

void LaneSlot::prepare(ReplicaOptions& replica) {
  must_reopen = false;
  replica.repair = is_distrusted;
}

void LaneSlot::complete(OpenedLane& opened, const LaneServices& services) {
  ReplicaStart& start = opened.start;
  if (!opened.repairs()) {
    is_distrusted = false;
    // An empty database has had no transaction that could be forgotten.
    const Index stored = start.applied == opened.record.created ? 0 : start.applied.index;
    if (!outcomes_from || opened.replica.copied_at != 0)
      outcomes_from = std::max(outcomes_from.value_or(0), stored);
  }
  start.outcomes_from = outcomes_from.value_or(0);
  start.term = std::max(services.opened_in, failed_in);
  if (services.node.keeps(Rule::keep_outcomes_when_closed))
    opened.replica.outcomes = role->outcomes();
}

bool LaneSlot::note_down(NodeState state, const Error& why, const LaneServices& services) {
  failed_in = services.consensus.view().leadership.term;
  if (state == NodeState::installing) {
    must_reopen = true;
    is_distrusted = false;
    return false;
  }
  is_distrusted |= state == NodeState::quarantined;
  // Only damage that is new is repaired at once. The index does not tell, because a reopening may
  // add an empty entry.
  const std::pair latest(why.message, lane ? lane->digest().low : 0);
  const bool is_repeated = std::exchange(failure, latest) == latest;
  const Timing& timing = services.node.timing();
  const Backoff<std::chrono::microseconds> backoff{.first = timing.restart_delay,
                                                   .longest = timing.max_restart_delay};
  delay_us = state == NodeState::quarantined && !is_repeated
                 ? 0
                 : to_us(backoff.after(std::chrono::microseconds(delay_us)));
  return is_repeated;
}

}  // namespace quorate
