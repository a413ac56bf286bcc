// Exchanges notes about settings with the other members: it keeps their reports, responds to their
// trials, and passes secrets on. Processes that are no members get nothing, and are not heard.
//
// Thread-safe. What blocks on behalf of a peer runs on a thread of its own.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <stop_token>

#include "core/runtime/thread_executor.hpp"
#include "server/cluster/running_cluster.hpp"
#include "server/peer/peer_notes.hpp"
#include "server/settings/node_settings.hpp"

namespace quorate {

class SettingPeers {
 public:
  // All must outlive it.
  SettingPeers(RunningCluster& running, PeerNotes& notes, const NodeSettings& node);
  ~SettingPeers();

  // Sends this process's report to all members.
  void publish(SettingsReport report);
  // Returns the latest report of each member that has sent one, and of the nodes of this process.
  std::map<NodeId, SettingsReport> reports(const ClusterStatus& status) const;

  // Runs the trial in all processes, and blocks until they have responded or the time is up.
  // Returns the verdict of each node that has. If this process refuses, no other is asked.
  std::map<NodeId, TrialVerdict> try_everywhere(SettingTrial trial, const ClusterStatus& status,
                                                std::chrono::milliseconds time,
                                                const std::stop_token& stop);

 private:
  bool is_here(const NodeId& node) const;
  void receive(const PeerHello& from, std::string_view bytes);
  void serve(const NodeStatus& member, const SettingNote& note);
  TrialVerdict judge(const SettingTrial& trial, const std::stop_token& stop) const;

  RunningCluster& running_;
  PeerNotes& notes_;
  const NodeSettings& node_;
  // Guards the four members below.
  mutable std::mutex mutex_;
  SettingsReport own_;
  // With the instance that has sent it.
  std::map<NodeId, std::pair<std::string, SettingsReport>> reports_;
  // Of the one trial that this process runs at a time.
  std::uint64_t trial_id_ = 0;
  std::map<NodeId, TrialVerdict> verdicts_;
  std::atomic<std::size_t> waiting_ = 0;
  std::stop_source stop_;
  ThreadExecutor worker_{"setting-peers"};
};

}  // namespace quorate
