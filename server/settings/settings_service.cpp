#include "server/settings/settings_service.hpp"

#include <algorithm>

#include "core/coordinator/blocking_call.hpp"
#include "server/backup/stores/backup_key.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxWaitingChanges = 64;
constexpr std::chrono::seconds kChangeQueueTime{10};
constexpr std::chrono::seconds kSettingsCallTime{10};
// The first is for the settings whose trial uses a disk or the network.
constexpr std::chrono::seconds kLongTrialTime{18};
constexpr std::chrono::seconds kShortTrialTime{3};
constexpr std::chrono::seconds kSecretsArrivalTime{5};
constexpr std::chrono::seconds kEffectTime{8};
constexpr std::chrono::milliseconds kEffectLookTime{10};

// A node that is away does not hold up a change, except that of the backup's target, and a secret
// must not depend on a single machine.
Result<void> check_trial_verdicts(const std::map<NodeId, TrialVerdict>& verdicts,
                                  const SettingRequest& request, const ClusterStatus& cluster) {
  const std::string& name = request.setting->name;
  const auto refusal =
      std::ranges::find_if(verdicts, [](const auto& each) { return !each.second.refusal.empty(); });
  if (refusal != verdicts.end())
    return fail(ErrorCode::malformed_request, "Node " + refusal->first +
                                                  " refuses this change of " + name + ". " +
                                                  refusal->second.refusal);
  const auto silent = std::ranges::find_if(cluster.nodes, [&](const NodeStatus& node) {
    return node.role != "witness" && !verdicts.contains(node.id);
  });
  const bool needs_more =
      (name == "backup-to" && request.value) || (request.content && verdicts.size() < 2);
  if (silent == cluster.nodes.end() || !needs_more) return {};
  return fail(ErrorCode::node_unavailable, "Node " + silent->id +
                                               " has not confirmed that it can use this " + name +
                                               ": it does not respond, or runs an earlier release. "
                                               "Start, upgrade or remove it, and retry.");
}

Result<void> check_shared_directory(const std::map<NodeId, TrialVerdict>& verdicts,
                                    const NodeId& own) {
  const auto first = std::ranges::find_if(
      verdicts, [](const auto& each) { return !each.second.directory_id.empty(); });
  for (const auto& [node, verdict] : verdicts) {
    const bool has_other_id =
        !verdict.directory_id.empty() && verdict.directory_id != first->second.directory_id;
    if (!verdict.lacks_marker && !has_other_id) continue;
    return fail(ErrorCode::malformed_request,
                describe_split_backup(node, verdict.lacks_marker ? own : first->first));
  }
  return {};
}

// Whether each node that runs has applied this version of the settings, and has their files.
bool are_secrets_everywhere(const SettingPeers& peers, const ClusterStatus& cluster,
                            std::uint64_t version) {
  const std::map<NodeId, SettingsReport> reports = peers.reports(cluster);
  return std::ranges::all_of(cluster.nodes, [&](const NodeStatus& node) {
    if (node.role == "witness" || node.state == "unreachable" || node.state == "stopped")
      return true;
    const auto report = reports.find(node.id);
    return report != reports.end() && report->second.version >= version &&
           report->second.lacking_secrets.empty();
  });
}

}  // namespace

SettingsService::SettingsService(LoadedConfig own, RunningCluster& running,
                                 AppliedSettings& applied, PeerNotes& notes)
    : running_(running),
      applied_(applied),
      node_(std::move(own)),
      peers_(running, notes, node_),
      follower_(running, node_, applied, peers_) {}

SettingsOverview SettingsService::overview(const ClusterStatus& cluster) const {
  return {.has_cluster_scope = running_.databases() != nullptr,
          .values = follower_.values(),
          .reports = peers_.reports(cluster)};
}

SettingsStatus SettingsService::status(const ClusterStatus& cluster) const {
  return judge_settings(overview(cluster), cluster);
}

void SettingsService::change(SettingRequest request, Cluster::Callback<Warnings> done) {
  if (running_.databases() == nullptr)
    return done(fail(ErrorCode::malformed_request,
                     "With --engine postgres, each server has its own settings. Give them as "
                     "options, or in its configuration file."));
  const auto busy = [] {
    return fail(ErrorCode::overloaded, "Other settings are being changed. Retry later.");
  };
  if (changes_ >= kMaxWaitingChanges) return done(busy());
  ++changes_;
  const SteadyTime latest = SteadyTime::clock::now() + kChangeQueueTime;
  changer_.post(
      [this, busy, latest, request = std::move(request), done = std::move(done)]() mutable {
        done(SteadyTime::clock::now() > latest ? busy() : make_change(std::move(request)));
        --changes_;
      });
}

Result<void> SettingsService::fetch_latest() {
  const auto latest = call_until_stopped<std::shared_ptr<const Accounts>>(
      stop_.get_token(), kSettingsCallTime,
      [this](Deadline, auto done) { running_.cluster().latest_accounts(std::move(done)); });
  return latest ? Result<void>() : fail(latest);
}

Result<SettingsService::Warnings> SettingsService::make_change(SettingRequest wanted) {
  const Result<SettingRequest> request =
      checked_setting_request(std::move(wanted), node_.secrets());
  if (!request) return fail(request);
  const SteadyTime until = SteadyTime::clock::now() + kSettingsCallTime;
  const Result<void> fetched = retry_until(
      until, 10 * kEffectLookTime, [this] { return fetch_latest(); },
      [this](const Error&) { return !stop_.stop_requested(); });
  if (!fetched) return fail(fetched);
  const std::string& name = request->setting->name;
  const ClusterSettings::Values present = follower_.values();
  if (!request->value && !present.contains(name)) return await_effect(name, 0, {});

  const ClusterStatus cluster = running_.cluster().known_status();
  SettingsChange change{{name, request->value}};
  if (name == "backup-to")
    change[kBackupOwner] = request->value ? std::optional(cluster.cluster_id) : std::nullopt;
  const Result<ClusterSettings> changed = changed_settings({.values = present}, change);
  if (!changed) return fail(changed);
  const bool is_long = name == "backup-to" || accepts_secret(name);
  // A node that has just joined would refuse, for lack of a file that is on its way.
  if (const auto known = running_.cluster().known_settings();
      known && name == "backup-to" && request->value)
    poll_until(
        std::min(until, SteadyTime::clock::now() + kSecretsArrivalTime), kEffectLookTime, [&] {
          return stop_.stop_requested() || are_secrets_everywhere(peers_, cluster, known->version);
        });
  const Verdicts verdicts = peers_.try_everywhere(
      {.name = name, .values = changed->values, .secret = request->content.value_or("")}, cluster,
      is_long ? kLongTrialTime : kShortTrialTime, stop_.get_token());
  if (auto accepted = check_trial_verdicts(verdicts, *request, cluster); !accepted)
    return fail(accepted);
  if (auto shared = check_shared_directory(verdicts, running_.config().member.id); !shared)
    return fail(shared);

  const auto index = call_until_stopped<std::uint64_t>(
      stop_.get_token(), kSettingsCallTime, [&](Deadline deadline, auto done) {
        running_.cluster().change_settings(
            change, {.deadline = deadline, .context = request->context}, std::move(done));
      });
  if (!index) return fail(index);
  Warnings warnings = await_effect(name, *index, verdicts);
  if (const auto file = node_.secrets().find(request->value.value_or(""));
      file && name == "backup-key-file") {
    if (const Result<BackupKey> key = BackupKey::read(file->path))
      warnings.push_back(
          "Keep a copy of this file outside the cluster. A restore asks for it as the key " +
          key->fingerprint() + ".");
  }
  return warnings;
}

SettingsService::Warnings SettingsService::await_effect(const std::string& name,
                                                        std::uint64_t version,
                                                        const Verdicts& verdicts) {
  const ClusterStatus cluster = running_.cluster().known_status();
  std::map<NodeId, SettingsReport> reports;
  poll_until(SteadyTime::clock::now() + kEffectTime, kEffectLookTime, [&] {
    reports = peers_.reports(cluster);
    return stop_.stop_requested() || std::ranges::all_of(verdicts, [&](const auto& each) {
             return reports[each.first].version >= version;
           });
  });
  Warnings warnings;
  for (const NodeStatus& node : cluster.nodes) {
    const SettingsReport& report = reports[node.id];
    if (const auto own = report.own.find(name); own != report.own.end())
      warnings.push_back("Node " + node.id + " keeps its own value, from " + own->second.source +
                         ".");
    else if (report.version < version && node.role != "witness")
      warnings.push_back("Node " + node.id + " has not applied the change yet.");
  }
  return warnings;
}

void SettingsService::reload(const LoadedConfig& loaded) {
  node_.reload(loaded);
  follower_.apply_again();
}

void SettingsService::finish() {
  stop_.request_stop();
  follower_.stop();
  applied_.finish_backup();
}

}  // namespace quorate
