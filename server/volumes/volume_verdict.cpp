#include "server/volumes/volume_verdict.hpp"

#include <algorithm>

#include "protocol/volumes/volume_rules.hpp"
#include "server/api/mount_list.hpp"
#include "server/volumes/restore_report.hpp"

namespace quorate::volume {
namespace {

// The largest commits take 8 s on a link of 1 MB/s.
constexpr std::uint32_t kStalledOwnerMs = 15'000;
// An application that runs again after one failure counts as serving.
constexpr std::uint32_t kFailuresOfLoop = 2;

// Returns nullptr if no command has failed.
const MountReport* most_failed_host(const VolumeStatus& status) {
  const MountReport* worst = has_running_owner(status) ? &*status.owner : nullptr;
  for (const MountReport& host : status.failed_hosts) {
    if (worst == nullptr || host.application.failures > worst->application.failures) worst = &host;
  }
  return worst != nullptr && worst->application.failures != 0 ? worst : nullptr;
}

std::string with_problem(std::string detail, const MountReport& host) {
  return host.problem.empty() ? std::move(detail) : detail + " " + host.problem;
}

struct Judgement {
  Verdict verdict = {};
  // The host whose problem the verdict quotes, if any.
  const MountReport* quoted = nullptr;
};

Judgement about_host(HealthReason reason, std::string detail, const MountReport& host) {
  return {.verdict = {.reason = reason, .detail = with_problem(std::move(detail), host)},
          .quoted = &host};
}

Judgement failure_on(const MountReport& host, bool runs_again) {
  const ApplicationReport& application = host.application;
  // A host that gives a cause may have failed in another way than by an exit.
  std::string detail = "Its command has exited with " + std::to_string(application.exit_code);
  if (!host.problem.empty())
    detail =
        application.failures == 0 ? "Its application is stopped" : "Its application has failed";
  detail += " on " + host.host;
  if (application.failures > 1) {
    detail += (host.problem.empty() ? ", and has failed " : ", ") +
              std::to_string(application.failures) + " times in a row";
  }
  return about_host(HealthReason::application_failing,
                    detail + (runs_again ? ". It runs now, but not for a minute yet." : "."), host);
}

Judgement judge_running_owner(const MountReport& owner) {
  if (owner.lag_ms >= kStalledOwnerMs && obeys(VolumeRule::name_stalled_owner)) {
    return {{.reason = HealthReason::owner_stalled,
             .detail = "Its owner on " + owner.host + " has waited for its disk or a commit for " +
                       std::to_string(owner.lag_ms / 1'000) + " s."}};
  }
  if (owner.application.state == ApplicationReport::State::starting)
    return about_host(HealthReason::application_starting,
                      "Its application is still starting on " + owner.host + ".", owner);
  if (owner.application.state == ApplicationReport::State::unhealthy)
    return about_host(HealthReason::application_unhealthy,
                      "Its application is unhealthy on " + owner.host + ".", owner);
  // Without a cause, the command has ended as it should, and its host is leaving.
  if (owner.application.state == ApplicationReport::State::exited && !owner.problem.empty())
    return failure_on(owner, false);
  return {};
}

// Returns whether the owner has a fault of its own, which an earlier failure on another host would
// hide.
bool has_own_fault(const VolumeStatus& status, const MountReport& failed) {
  if (!status.owner || status.owner->id == failed.id) return false;
  return is_silent(*status.owner) ||
         status.owner->application.state == ApplicationReport::State::unhealthy ||
         status.owner->lag_ms >= kStalledOwnerMs;
}

Judgement judge_hosts(const VolumeStatus& status) {
  if (!status.state)
    return {{.reason = HealthReason::unreadable, .detail = status.state.error().message}};
  const bool is_owned = has_running_owner(status);
  if (status.owner && status.owner->directory == kRestoreDirectory) {
    return {{.reason = is_owned ? HealthReason::application_starting : HealthReason::no_owner,
             .detail = is_owned ? "It is being restored."
                                : "A restore on " + status.owner->host +
                                      " has been interrupted. A host can take it after a minute."}};
  }
  if (const MountReport* const host = most_failed_host(status);
      host != nullptr && !has_own_fault(status, *host)) {
    using State = ApplicationReport::State;
    const State state = is_owned ? status.owner->application.state : State::exited;
    const bool runs = state == State::running || state == State::none;
    if (is_owned && state == State::exited && status.owner->application.failures != 0)
      return failure_on(*status.owner, false);
    if (!runs || host->application.failures >= kFailuresOfLoop) return failure_on(*host, runs);
  }
  if (is_owned) return judge_running_owner(*status.owner);
  if (status.owner) {
    return {{.reason = HealthReason::no_owner,
             .detail = "Its owner on " + status.owner->host + " does not report."}};
  }
  if (running_standbys(status) == 0) return {};
  return {{.reason = HealthReason::no_owner,
           .detail = status.state->is_importing ? "Its import is unfinished."
                                                : "No standby has taken it over yet."}};
}

}  // namespace

Verdict judge_volume(const VolumeStatus& status) {
  return judge_hosts(status).verdict;
}

std::vector<std::string> volume_warnings(const VolumeStatus& status) {
  std::vector<std::string> warnings;
  if (has_running_owner(status) && running_standbys(status) == 0)
    warnings.emplace_back("It has no standby.");
  for (const std::string& host : hosts_with_full_cache(status))
    warnings.push_back("The disk of its cache on " + host + " is full.");
  if (has_running_owner(status) && !status.owner->problem.empty() &&
      judge_hosts(status).quoted != &*status.owner)
    warnings.push_back(
        with_problem("Its owner on " + status.owner->host + " reports:", *status.owner));
  for (const MountReport& host : status.standbys) {
    if (is_silent(host)) continue;
    const std::string standby = "Its standby on " + host.host;
    if (!host.problem.empty()) warnings.push_back(with_problem(standby + " is not ready.", host));
    if (has_running_owner(status) && host.address != status.owner->address)
      warnings.push_back(standby + " does not have the same --floating-ip as its owner.");
  }
  return warnings;
}

bool has_running_owner(const VolumeStatus& status) {
  return status.owner && !is_silent(*status.owner);
}

std::ptrdiff_t running_standbys(const VolumeStatus& status) {
  return std::ranges::count_if(status.standbys,
                               [](const MountReport& host) { return !is_silent(host); });
}

std::vector<std::string> hosts_with_full_cache(const VolumeStatus& status) {
  std::vector<std::string> hosts;
  const auto note = [&hosts](const MountReport& host) {
    if (host.is_cache_full && !is_silent(host)) hosts.push_back(host.host);
  };
  if (status.owner) note(*status.owner);
  std::ranges::for_each(status.standbys, note);
  return hosts;
}

std::uint32_t recent_failures(const VolumeStatus& status) {
  const MountReport* const host = most_failed_host(status);
  return host == nullptr ? 0 : host->application.failures;
}

}  // namespace quorate::volume
