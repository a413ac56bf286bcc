// The result of a health check: yes, or no with a reason.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace quorate {

// The names are part of the API.
enum class HealthReason : std::uint8_t {
  none,
  // The process has been told to stop.
  stopping,
  // No node of the process runs, or has a copy that may be read.
  node_unavailable,
  // A linearizable read takes longer than a second.
  behind,
  no_leader,
  // A leader is known, but has not responded.
  leader_silent,
  // Too few voters run and have the log.
  no_majority,
  // The mode requires a node that does not run.
  node_required,
  // No other running node has the data.
  last_copy,
  // Enough nodes run, but they cannot reach each other.
  missing_link,
  disk_full,
  // The rest are for a volume.
  unreadable,
  no_owner,
  // Its owner waits for its disk, or for a commit.
  owner_stalled,
  application_starting,
  application_unhealthy,
  application_failing,
};

std::string_view to_string(HealthReason reason);

struct Verdict {
  HealthReason reason = HealthReason::none;
  // For people. Empty if the check has passed.
  std::string detail = {};

  bool is_ok() const { return reason == HealthReason::none; }
};

}  // namespace quorate
