// Works out what the cluster's settings mean on this node, and whether it can work with them.
//
// Thread-safe; blocks.
#pragma once

#include <mutex>
#include <stop_token>

#include "server/settings/secret_files.hpp"
#include "server/settings/setting_notes.hpp"

namespace quorate {

// Stored with backup-to: the id of the cluster that has set it. A restored cluster has another id,
// and may be a rehearsal, so it must not write to its original's target unasked.
inline constexpr const char* kBackupOwner = "backup-owner";

bool are_backups_paused(const ClusterSettings::Values& values, const std::string& cluster_id);

// Writes a file to the target, reads it and removes it. Takes a few seconds at most, unless a disk
// hangs. The error names the cause.
Result<void> try_backup_target(const std::string& target, const std::stop_token& stop);

class NodeSettings {
 public:
  explicit NodeSettings(LoadedConfig own)
      : secrets_(own.config.cluster.nodes), own_(std::move(own)) {}

  LoadedConfig own() const;
  // Adopts the settings that SIGHUP reloads.
  void reload(const LoadedConfig& loaded);
  const SecretFiles& secrets() const { return secrets_; }

  struct Resolved {
    // It has paths for secrets, and no backup or identity provider that a problem concerns.
    ServeConfig config;
    std::vector<SettingMistake> problems;
    std::vector<std::string> lacking_secrets = {};
  };
  Resolved resolve(ClusterSettings::Values values, const std::string& cluster_id) const;

  // Returns why this node could not work with the change from `present`, or an empty text. Then it
  // has stored the change's secret.
  std::string judge(const SettingTrial& trial, const ClusterSettings::Values& present,
                    const std::string& cluster_id, const std::stop_token& stop) const;

 private:
  Result<void> try_change(const SettingTrial& trial, const ClusterSettings::Values& present,
                          const std::string& cluster_id, const std::stop_token& stop) const;

  const SecretFiles secrets_;
  // Guards own_.
  mutable std::mutex mutex_;
  LoadedConfig own_;
};

}  // namespace quorate
