#include "server/settings/settings_follower.hpp"

#include <algorithm>

#include "config/setting_values.hpp"
#include "server/backup/stores/directory_id.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kSettingsLookTime{100};
// Until the process is first ready, since it may learn settings as it catches up.
constexpr std::chrono::milliseconds kFirstSettingsLookTime{10};
constexpr std::chrono::seconds kSettingsRoundTime{1};
constexpr std::chrono::seconds kTargetRetryTime{5};
constexpr std::chrono::minutes kTargetCheckTime{10};

std::map<std::string, OwnSetting> shown_own_settings(const LoadedConfig& own) {
  std::map<std::string, OwnSetting> shown;
  for (const auto& [name, given] : own.given) {
    std::string text;
    // A list in the environment is split at commas, even those in a password.
    for (const std::string& value : name == "db" ? own.config.databases : given.values)
      text.append(text.empty() ? "" : "\n")
          .append(is_secret_url(name) ? SecretFiles::name_of(value) : without_password(value));
    shown[name] = {.value = std::move(text), .source = given.place};
  }
  return shown;
}

Result<std::string> try_and_identify(const std::string& target, const std::stop_token& stop) {
  if (auto tried = try_backup_target(target, stop); !tried) return fail(tried);
  if (!target.starts_with("s3://")) return find_directory_id(target);
  return target.substr(0, target.find_last_not_of('/') + 1);
}

}  // namespace

SettingsFollower::SettingsFollower(RunningCluster& running, const NodeSettings& node,
                                   AppliedSettings& applied, SettingPeers& peers)
    : running_(running), node_(node), applied_(applied), peers_(peers) {
  apply_again();
  thread_ = repeat_in_background(
      [this, was_ready = running.databases() == nullptr](const std::stop_token& stop) mutable {
        const std::lock_guard lock(mutex_);
        was_ready = was_ready || running_.cluster().check_ready();
        follow(stop);
        return SteadyTime::clock::now() + (was_ready ? kSettingsLookTime : kFirstSettingsLookTime);
      });
}

SettingsFollower::~SettingsFollower() {
  stop();
  applied_.end_backup();
}

void SettingsFollower::apply_again() {
  const std::lock_guard lock(mutex_);
  apply(values(), true);
  peers_.publish(report_);
  published_ = report_;
}

ClusterSettings::Values SettingsFollower::values() const {
  const auto known = running_.cluster().known_settings();
  return known ? known->values : ClusterSettings::Values();
}

bool SettingsFollower::is_current() const {
  const auto known = running_.cluster().known_settings();
  return !known || known->version <= applied_version_;
}

void SettingsFollower::follow(const std::stop_token& stop) {
  const bool is_round = SteadyTime::clock::now() >= next_round_;
  const auto known = running_.cluster().known_settings();
  // A node that is being reopened knows nothing for a while.
  if (const std::string id = running_.cluster().known_cluster_id(); known && !id.empty()) {
    const ClusterSettings::Values& now = known->values;
    const bool has_changed = now != values_ || id != cluster_id_;
    const bool retries =
        !report_.problems.empty() && (is_round || known->version != report_.version);
    if (has_changed || retries) apply(now, has_changed);
    applied_version_ = report_.version = known->version;
  }
  if (is_round && has_other_directory())
    next_attempt_ = std::min(next_attempt_, attempted_at_ + kTargetRetryTime);
  watch_backup_target(stop);
  SettingsReport report = report_;
  report.directory_id = directory_id_;
  if (!target_failure_.empty())
    report.problems.push_back({.name = "backup-to", .detail = target_failure_});
  if (!is_round && report == published_) return;
  published_ = report;
  peers_.publish(std::move(report));
  next_round_ = SteadyTime::clock::now() + kSettingsRoundTime;
}

void SettingsFollower::apply(const ClusterSettings::Values& now, bool has_changed) {
  values_ = now;
  cluster_id_ = running_.cluster().known_cluster_id();
  NodeSettings::Resolved resolved = node_.resolve(now, cluster_id_);
  if (has_changed) applied_.apply_limits(resolved.config);
  applied_.apply_notifications(resolved.config.notifications);
  if (const auto done = applied_.apply_jwt(resolved.config.jwt); !done)
    resolved.problems.push_back({.name = "jwt-keys", .detail = done.error().message});
  if (const auto done = applied_.apply_backup(resolved.config.backup, running_); !done)
    resolved.problems.push_back({.name = "backup-to", .detail = done.error().message});
  report_.own = shown_own_settings(node_.own());
  report_.problems = std::move(resolved.problems);
  report_.lacking_secrets = std::move(resolved.lacking_secrets);
  // A process with all nodes always writes the backup, and so knows whether it can.
  target_ = running_.config().member.id.empty() ? "" : applied_.backup_options().to;
}

// A new machine that cannot write there must show before it leads.
void SettingsFollower::watch_backup_target(const std::stop_token& stop) {
  const SteadyTime now = SteadyTime::clock::now();
  if (attempt_.valid() && attempt_.wait_until(now) == std::future_status::ready) {
    const Result<std::string> tried = attempt_.get();
    attempted_at_ = now;
    directory_id_ = tried.value_or("");
    target_failure_ = tried ? "" : tried.error().message;
    next_attempt_ = tried ? now + kTargetCheckTime : now + kTargetRetryTime;
  }
  if (target_ != tried_target_) {
    target_failure_.clear();
    directory_id_.clear();
    next_attempt_ = now;
  }
  if (target_.empty() || attempt_.valid() || now < next_attempt_) return;
  tried_target_ = target_;
  attempt_ = std::async(std::launch::async, try_and_identify, target_, stop);
}

// The other directory may be the shared one, which is about to be mounted here too.
bool SettingsFollower::has_other_directory() const {
  if (directory_id_.empty()) return false;
  return std::ranges::any_of(
      peers_.reports(running_.cluster().known_status()), [this](const auto& each) {
        return !each.second.directory_id.empty() && each.second.directory_id != directory_id_;
      });
}

}  // namespace quorate
