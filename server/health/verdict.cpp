#include "server/health/verdict.hpp"

namespace quorate {

std::string_view to_string(HealthReason reason) {
  switch (reason) {
    case HealthReason::none: break;
    case HealthReason::stopping: return "stopping";
    case HealthReason::node_unavailable: return "node_unavailable";
    case HealthReason::behind: return "behind";
    case HealthReason::no_leader: return "no_leader";
    case HealthReason::leader_silent: return "leader_silent";
    case HealthReason::no_majority: return "no_majority";
    case HealthReason::node_required: return "node_required";
    case HealthReason::last_copy: return "last_copy";
    case HealthReason::missing_link: return "missing_link";
    case HealthReason::disk_full: return "disk_full";
    case HealthReason::unreadable: return "unreadable";
    case HealthReason::no_owner: return "no_owner";
    case HealthReason::owner_stalled: return "owner_stalled";
    case HealthReason::application_starting: return "application_starting";
    case HealthReason::application_unhealthy: return "application_unhealthy";
    case HealthReason::application_failing: return "application_failing";
  }
  return "none";
}

}  // namespace quorate
