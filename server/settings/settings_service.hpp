// Shows and changes the cluster's settings, and keeps them in effect in this process. A change is
// tried on every node, then committed, and acknowledged once those nodes have applied it.
//
// Thread-safe. Only the constructor, reload(), finish() and the destructor block.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "server/settings/setting_request.hpp"
#include "server/settings/settings_follower.hpp"
#include "server/settings/settings_status.hpp"

namespace quorate {

class SettingsService {
 public:
  // A change ends within this time, unless a disk hangs. The limits of requests do not apply, so
  // that a mistaken one can be taken back.
  static constexpr std::chrono::seconds kChangeTime{55};

  using Warnings = std::vector<std::string>;

  // `own` must have plain values, not live ones. The others must outlive it.
  SettingsService(LoadedConfig own, RunningCluster& running, AppliedSettings& applied,
                  PeerNotes& notes);
  ~SettingsService() { stop_.request_stop(); }

  const AppliedSettings& applied() const { return applied_; }
  GivenSettings own_settings() const { return node_.own().given; }
  // As far as this process knows.
  bool are_in_effect() const { return follower_.is_current(); }
  SettingsOverview overview(const ClusterStatus& cluster) const;
  SettingsStatus status(const ClusterStatus& cluster) const;

  // Errors: malformed_request, with the node that refuses and its cause; node_unavailable;
  // overloaded; those of Cluster::change_settings().
  void change(SettingRequest request, Cluster::Callback<Warnings> done);

  // Adopts the settings that SIGHUP reloads.
  void reload(const LoadedConfig& loaded);
  // Applies no further changes, and adds the latest writes to the backup.
  void finish();

 private:
  using Verdicts = std::map<NodeId, TrialVerdict>;

  Result<Warnings> make_change(SettingRequest wanted);
  Result<void> fetch_latest();
  Warnings await_effect(const std::string& name, std::uint64_t version, const Verdicts& verdicts);

  RunningCluster& running_;
  AppliedSettings& applied_;
  NodeSettings node_;
  SettingPeers peers_;
  SettingsFollower follower_;
  std::atomic<std::size_t> changes_ = 0;
  std::stop_source stop_;
  ThreadExecutor changer_{"setting-changes"};
};

}  // namespace quorate
