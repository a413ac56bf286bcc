// Keeps the cluster's settings in effect in this process, on a thread of its own, and reports how
// that went.
#pragma once

#include <atomic>
#include <future>
#include <thread>

#include "base/util/waiting.hpp"
#include "server/settings/applied_settings.hpp"
#include "server/settings/setting_peers.hpp"

namespace quorate {

class SettingsFollower {
 public:
  // Applies what the process already knows before it returns. All arguments must outlive it.
  SettingsFollower(RunningCluster& running, const NodeSettings& node, AppliedSettings& applied,
                   SettingPeers& peers);
  ~SettingsFollower();

  // Blocks until the thread has ended.
  void stop() { thread_ = {}; }
  // These three may be called on any thread. The first blocks until the node's own are in effect.
  void apply_again();
  // Returns the cluster's values.
  ClusterSettings::Values values() const;
  // Whether all that this process knows is in effect.
  bool is_current() const;

 private:
  void follow(const std::stop_token& stop);
  void apply(const ClusterSettings::Values& now, bool has_changed);
  void watch_backup_target(const std::stop_token& stop);
  bool has_other_directory() const;

  RunningCluster& running_;
  const NodeSettings& node_;
  AppliedSettings& applied_;
  SettingPeers& peers_;
  std::atomic<std::uint64_t> applied_version_ = 0;
  // Guards all below, except the thread.
  std::mutex mutex_;
  // What was applied last.
  ClusterSettings::Values values_;
  std::string cluster_id_;
  SettingsReport report_;
  SettingsReport published_;
  SteadyTime next_round_ = {};
  // This node's backup target, and what the last attempt to write there gave.
  std::string target_;
  std::string tried_target_;
  std::string target_failure_;
  std::string directory_id_;
  SteadyTime next_attempt_ = {};
  SteadyTime attempted_at_ = {};
  // Gives the directory's id.
  std::future<Result<std::string>> attempt_;
  std::jthread thread_;
};

}  // namespace quorate
