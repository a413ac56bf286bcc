#include "server/settings/setting_peers.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "base/files/file.hpp"
#include "base/util/random_number.hpp"
#include "base/util/waiting.hpp"
#include "server/backup/stores/directory_id.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxWaitingNotes = 64;
constexpr std::size_t kMaxSettingNoteBytes = 1024UL * 1024;
constexpr std::chrono::milliseconds kVerdictLookTime{10};

// Returns the directory that the trial would make this node back up to, or an empty text.
std::string tried_backup_directory(const SettingTrial& trial, const LoadedConfig& own) {
  const auto target = trial.values.find(trial.name);
  const bool is_used = trial.name == "backup-to" && target != trial.values.end() &&
                       !own.given.contains(trial.name) && !own.config.cluster.nodes.front().witness;
  return is_used && target->second.starts_with('/') ? target->second : "";
}

// See SettingTrial::marker. It also tells a directory from a copy of it, which has the same id.
std::string put_trial_marker(const std::string& directory) {
  const std::string marker = directory + "/write-check-" + to_text(random_number());
  return File(marker, O_WRONLY | O_CREAT | O_EXCL).is_open() ? marker : "";
}

}  // namespace

SettingPeers::SettingPeers(RunningCluster& running, PeerNotes& notes, const NodeSettings& node)
    : running_(running), notes_(notes), node_(node) {
  notes_.receive_with(
      [this](const PeerHello& from, std::string_view bytes) { receive(from, bytes); });
}

SettingPeers::~SettingPeers() {
  notes_.receive_with(nullptr);
  stop_.request_stop();
}

bool SettingPeers::is_here(const NodeId& node) const {
  const NodeId& own = running_.config().member.id;
  return own.empty() || own == node;
}

void SettingPeers::publish(SettingsReport report) {
  const std::string bytes = encode_setting_note(report);
  {
    const std::lock_guard lock(mutex_);
    own_ = std::move(report);
  }
  if (running_.config().member.id.empty()) return;
  const ClusterStatus status = running_.cluster().known_status();
  for (const NodeStatus& member : status.nodes) notes_.send(member, bytes);
}

std::map<NodeId, SettingsReport> SettingPeers::reports(const ClusterStatus& status) const {
  std::map<NodeId, SettingsReport> all;
  const std::lock_guard lock(mutex_);
  for (const NodeStatus& member : status.nodes) {
    const auto found = reports_.find(member.id);
    if (is_here(member.id))
      all[member.id] = own_;
    else if (found != reports_.end() && found->second.first == member.instance)
      all[member.id] = found->second.second;
  }
  return all;
}

std::map<NodeId, TrialVerdict> SettingPeers::try_everywhere(SettingTrial trial,
                                                            const ClusterStatus& status,
                                                            std::chrono::milliseconds time,
                                                            const std::stop_token& stop) {
  const TrialVerdict own = judge(trial, stop);
  if (!own.refusal.empty()) return {{running_.config().nodes.front().id, own}};
  if (const std::string directory = tried_backup_directory(trial, node_.own()); !directory.empty())
    trial.marker = put_trial_marker(directory);
  const SteadyTime deadline = SteadyTime::clock::now() + time;
  trial.id = random_number();
  {
    const std::lock_guard lock(mutex_);
    trial_id_ = trial.id;
    verdicts_.clear();
  }
  const std::string bytes = encode_setting_note(trial);
  const auto asked = std::ranges::count_if(status.nodes, [&](const NodeStatus& member) {
    const bool is_concerned = member.role != "witness" || !trial.name.starts_with("backup-");
    return is_concerned && notes_.send(member, bytes);
  });
  std::map<NodeId, TrialVerdict> verdicts;
  poll_until(deadline, kVerdictLookTime, [&] {
    const std::lock_guard lock(mutex_);
    verdicts = verdicts_;
    return std::ssize(verdicts) >= asked || stop.stop_requested();
  });
  for (const NodeStatus& member : status.nodes) {
    if (is_here(member.id)) verdicts[member.id] = own;
  }
  if (std::error_code ignored; !trial.marker.empty())
    std::filesystem::remove(trial.marker, ignored);
  return verdicts;
}

TrialVerdict SettingPeers::judge(const SettingTrial& trial, const std::stop_token& stop) const {
  const auto present = running_.cluster().known_settings();
  TrialVerdict verdict{
      .id = trial.id,
      .refusal = node_.judge(trial, present ? present->values : ClusterSettings::Values(),
                             running_.cluster().known_cluster_id(), stop)};
  const std::string directory = tried_backup_directory(trial, node_.own());
  if (!verdict.refusal.empty() || directory.empty() || running_.config().member.id.empty())
    return verdict;
  std::error_code absent;
  verdict.lacks_marker = !trial.marker.empty() && !std::filesystem::exists(trial.marker, absent);
  verdict.directory_id = find_directory_id(directory);
  return verdict;
}

void SettingPeers::receive(const PeerHello& from, std::string_view bytes) {
  const ClusterStatus status = running_.cluster().known_status();
  const auto member = std::ranges::find(status.nodes, from.node, &NodeStatus::id);
  if (member == status.nodes.end() || member->instance != to_text(from.instance) ||
      bytes.size() > kMaxSettingNoteBytes)
    return;
  std::optional<SettingNote> note = decode_setting_note(bytes);
  if (!note) return;
  const std::lock_guard lock(mutex_);
  if (const auto* verdict = std::get_if<TrialVerdict>(&*note)) {
    if (verdict->id == trial_id_) verdicts_[from.node] = *verdict;
    return;
  }
  if (const auto* report = std::get_if<SettingsReport>(&*note)) {
    reports_[from.node] = {member->instance, *report};
    if (report->lacking_secrets.empty()) return;
  }
  const auto* const copy = std::get_if<SecretCopy>(&*note);
  const bool is_unwanted =
      copy != nullptr &&
      std::ranges::count(own_.lacking_secrets, SecretFiles::name_of(copy->text)) == 0;
  if (is_unwanted || waiting_ >= kMaxWaitingNotes) return;
  ++waiting_;
  worker_.post([this, sender = *member, received = std::move(*note)] {
    serve(sender, received);
    --waiting_;
  });
}

void SettingPeers::serve(const NodeStatus& member, const SettingNote& note) {
  if (const auto* trial = std::get_if<SettingTrial>(&note)) {
    notes_.send(member, encode_setting_note(judge(*trial, stop_.get_token())));
  } else if (const auto* copy = std::get_if<SecretCopy>(&note)) {
    if (const auto added = node_.secrets().add(copy->text); !added)
      spdlog::warn("cannot store the file of a setting: {}", added.error().message);
  } else {
    for (const std::string& name : std::get<SettingsReport>(note).lacking_secrets) {
      if (auto found = node_.secrets().find(name))
        notes_.send(member, encode_setting_note(SecretCopy{std::move(found->text)}));
    }
  }
}

}  // namespace quorate
