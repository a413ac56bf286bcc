#include "server/events/cluster_sighting.hpp"

#include <algorithm>

#include "protocol/databases/database_names.hpp"
#include "protocol/reports/standby_problems.hpp"
#include "server/api/mount_list.hpp"
#include "server/volumes/restore_report.hpp"
#include "server/volumes/volume_verdict.hpp"

namespace quorate {
namespace {

using SeenTopic = SeenCondition::Topic;

// A new leader has no report of a host that has died together with the former one.
constexpr std::int64_t kKnowsAllHostsMs = 10'000;

std::string with_cause(const std::string& message, const std::string& cause) {
  return cause.empty() ? message : message + " " + cause;
}

SeenCondition sight_node(const NodeStatus& node) {
  SeenCondition seen{.topic = SeenTopic::node, .subject = node.id};
  const std::string machine = node.peer.substr(0, node.peer.rfind(':'));
  const std::string name = "Node " + node.id + (machine.empty() ? "" : " on " + machine);
  if (node.state == "running") {
    seen.is_sound = true;
    seen.message = name + " runs again.";
  } else if (node.state == "unreachable" || node.state == "stopped" || node.state == "failed" ||
             node.state == "quarantined") {
    seen.is_sound = false;
    seen.message = with_cause(name + " is " + node.state + ".", node.detail);
  }
  return seen;
}

SeenOwner::Fate fate_of_owner(const std::string& id, const volume::VolumeStatus& status,
                              const MountList& reports) {
  using Fate = SeenOwner::Fate;
  const MountId mount = parse_database_id(id).value_or(0);
  const auto report = std::ranges::find(reports.mounts, mount, &MountReport::id);
  if (report != reports.mounts.end()) {
    if (report->is_of_failed_host()) return Fate::failed;
    return is_silent(*report) ? Fate::silent : Fate::unknown;
  }
  if (status.state->owner.mount == mount) return Fate::silent;
  return status.state->owner.mount == 0 || reports.others_silent_ms >= kKnowsAllHostsMs
             ? Fate::left
             : Fate::unknown;
}

SeenCondition sight_standbys(const volume::VolumeStatus& status, bool is_owned) {
  SeenCondition seen{.topic = SeenTopic::standby, .subject = status.name};
  if (!is_owned) return seen;
  std::string cause;
  bool is_preparing = false;
  for (const MountReport& host : status.standbys) {
    if (is_silent(host)) continue;
    if (host.problem.empty()) {
      seen.is_sound = true;
      seen.message = "Volume " + status.name + " has a ready standby, on " + host.host + ".";
      return seen;
    }
    is_preparing |= is_passing_problem(host.problem);
    cause = "On " + host.host + ": " + host.problem;
  }
  if (is_preparing) return seen;
  seen.is_sound = false;
  seen.message = with_cause("Volume " + status.name +
                                " has no ready standby, and would not survive the loss of " +
                                status.owner->host + ".",
                            cause);
  return seen;
}

// Returns whether it fails.
bool sight_project(const std::string& volume, const MountReport& owner,
                   const ProjectReport& project, Sighting& sighting) {
  SeenCondition seen{.topic = SeenTopic::application, .subject = volume + "/" + project.path};
  const std::string name = "Project " + project.name + " of volume " + volume;
  if (project.failures > 1 || project.state == "exited" || project.state == "unhealthy") {
    seen.is_sound = false;
    seen.message = with_cause(name + " fails on " + owner.host + ".", project.problem);
  } else if (project.state != "starting" && project.failures == 0) {
    seen.is_sound = true;
    seen.message =
        name + (project.state == "running" ? " runs again."
                                           : " no longer fails: it is " + project.state + ".");
  }
  sighting.conditions.push_back(seen);
  return seen.is_sound == false;
}

}  // namespace

void sight_cluster(const ClusterStatus& cluster, const SettingsStatus& settings,
                   std::int64_t now_ms, Sighting& sighting) {
  for (const NodeStatus& node : cluster.nodes) sighting.conditions.push_back(sight_node(node));
  const BackupReport backup = cluster.backup.value_or(BackupReport());
  std::string fault = backup.failure;
  if (fault.empty() && !backup.check_failure.empty())
    fault = "A trial of a restore has failed. " + backup.check_failure;
  if (fault.empty() && cluster.backup && now_ms > backup.due_ms) fault = "It is late.";
  for (const SettingRemark& each : settings.problems) {
    if (fault.empty() && each.name.starts_with("backup-")) fault = each.detail;
  }
  SeenCondition seen{
      .topic = SeenTopic::backup,
      .subject = "backup",
      .message = fault.empty() ? "The backup works again." : "The backup fails. " + fault};
  if (!fault.empty() || backup.complete_ms != 0) seen.is_sound = fault.empty();
  sighting.conditions.push_back(std::move(seen));
}

void sight_volume(const volume::VolumeStatus& status, const MountList& reports,
                  const std::string& former_owner, Sighting& sighting) {
  if (!status.state) {
    sighting.is_complete = false;
    return;
  }
  const bool is_owned = volume::has_running_owner(status) && !status.state->is_importing &&
                        status.owner->directory != volume::kRestoreDirectory;
  sighting.owners.push_back({.volume = status.name,
                             .id = is_owned ? database_id_text(status.owner->id) : "",
                             .host = is_owned ? status.owner->host : "",
                             .former = fate_of_owner(former_owner, status, reports)});
  sighting.conditions.push_back(sight_standbys(status, is_owned));
  bool has_failing_project = false;
  for (const ProjectReport& project :
       is_owned ? status.owner->projects : std::vector<ProjectReport>())
    has_failing_project |= sight_project(status.name, *status.owner, project, sighting);
  const Verdict verdict = volume::judge_volume(status);
  SeenCondition seen{
      .topic = SeenTopic::application,
      .subject = status.name,
      .message = "Volume " + status.name +
                 (verdict.is_ok() ? " serves again." : " is down. " + verdict.detail)};
  // A host that has failed at a project still counts for a minute.
  const bool is_of_project =
      has_failing_project || (is_owned && !status.owner->projects.empty() &&
                              verdict.reason == HealthReason::application_failing &&
                              status.owner->application.state != ApplicationReport::State::exited);
  const bool is_stopped =
      is_owned && !status.owner->projects.empty() &&
      std::ranges::all_of(status.owner->projects, [](const ProjectReport& each) {
        return each.state == "stopped" || each.state == "finished";
      });
  if (!is_of_project && !is_stopped && verdict.reason != HealthReason::application_starting &&
      !status.state->is_importing && (is_owned || !verdict.is_ok()))
    seen.is_sound = verdict.is_ok();
  sighting.conditions.push_back(std::move(seen));
}

}  // namespace quorate
