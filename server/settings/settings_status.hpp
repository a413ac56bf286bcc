// What the status says about settings. Plain values.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/data/answers.hpp"
#include "server/settings/setting_notes.hpp"

namespace quorate {

// The cluster's values, and what each node has reported.
struct SettingsOverview {
  // False if the database replicates itself. All settings are the node's then.
  bool has_cluster_scope = true;
  ClusterSettings::Values values = {};
  std::map<std::string, SettingsReport> reports = {};
};

struct SettingRemark {
  std::string name;
  std::string node;
  // A whole sentence.
  std::string detail;
};

struct SettingsStatus {
  bool has_backup_target = false;
  bool backups_paused = false;
  // One of the `problems`, if nodes back up to different directories or buckets. Otherwise empty.
  std::string backup_split = {};
  // A node's own value differs from the cluster's, or, without one, from another data node's.
  std::vector<SettingRemark> differences = {};
  // A node cannot put a setting into effect.
  std::vector<SettingRemark> problems = {};
};

SettingsStatus judge_settings(const SettingsOverview& overview, const ClusterStatus& cluster);

// Says that two nodes do not share their backup, and what to do.
std::string describe_split_backup(const std::string& node, const std::string& other);

}  // namespace quorate
