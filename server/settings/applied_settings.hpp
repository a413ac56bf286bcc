// Puts a configuration into effect in this process, without a restart: its limits, its identity
// provider and its continuous backup. It must outlive the nodes and the HTTP server.
//
// Threads: one at a time changes it, and any may read.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "base/util/error.hpp"
#include "config/setting_scopes.hpp"

namespace quorate {

class BackupKeeper;
class JwtVerifier;
class RunningCluster;

class AppliedSettings {
 public:
  using Follower = std::function<void(const ServeConfig&)>;

  // `follower` is given each configuration, for the settings that others keep.
  explicit AppliedSettings(Follower follower);
  ~AppliedSettings();

  // Checks the node's own keys and backup target, and applies the former. Errors: io_error,
  // malformed_request.
  Result<void> begin_with(const ServeConfig& own);
  // Makes the live values of `config`, and of all its later copies, follow apply_limits().
  void connect(ServeConfig& config);

  void apply_limits(const ServeConfig& config);
  void apply_notifications(const NotificationOptions& options);
  // These two do nothing if the options are in effect. After an error, no token is accepted, or no
  // backup is kept. The second blocks until the former backup has the latest writes.
  Result<void> apply_jwt(const JwtOptions& options);
  Result<void> apply_backup(const BackupOptions& options, RunningCluster& running);

  // See BackupKeeper::finish().
  void finish_backup();
  // Must be called before the cluster is destroyed.
  void end_backup();

  // Null without an identity provider.
  std::shared_ptr<JwtVerifier> jwt() const;
  // Its target is empty if no backup is kept.
  BackupOptions backup_options() const;
  NotificationOptions notifications() const;
  // nullopt if no backup is kept.
  std::optional<std::uint64_t> backup_failures() const;

 private:
  std::vector<Follower> followers_;
  JwtOptions jwt_options_;
  // Guards the rest against readers.
  mutable std::mutex mutex_;
  NotificationOptions notifications_;
  std::shared_ptr<JwtVerifier> jwt_;
  std::unique_ptr<BackupKeeper> keeper_;
};

}  // namespace quorate
