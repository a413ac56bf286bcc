#include "server/settings/node_settings.hpp"

#include <algorithm>

#include "base/secrets/secrets.hpp"
#include "base/util/waiting.hpp"
#include "server/access/key_source.hpp"
#include "server/backup/format/backup_catalog.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kTargetTrialTime{8};

Result<void> with_backup_store(const BackupOptions& backup, const std::stop_token& stop,
                               const std::function<Result<void>(BackupStore&)>& work) {
  const auto store = BackupStore::open(backup.to, backup.key_file);
  if (!store) return fail(store);
  const auto cancel = [&store] { (*store)->is_cancelled = true; };
  const std::stop_callback on_stop(stop, cancel);
  const std::jthread timer([&cancel](const std::stop_token& is_done) {
    if (sleep_unless_stopped(is_done, kTargetTrialTime)) cancel();
  });
  return work(**store);
}

// The keeper neither changes a backup's key, nor begins an unencrypted one beside an encrypted one.
Result<void> try_backup_key(BackupStore& store, const std::string& cluster_id) {
  const Result<std::vector<BackupCatalog>> all = read_catalogs(store);
  if (!all) return fail(all);
  const auto is_own = [&](const BackupCatalog& each) {
    return is_timeline_of(each.cluster_id, cluster_id);
  };
  const bool is_new_and_plain = !store.key && std::ranges::none_of(*all, is_own);
  for (const BackupCatalog& each : *all) {
    if (!is_own(each) && !is_new_and_plain) continue;
    Result<void> fits = check_key(store, each);
    if (fits) continue;
    if (fits.error().code != ErrorCode::not_permitted) return fits;
    return fail(ErrorCode::not_permitted,
                "The target has a backup that does not match backup-key-file. To change the key, "
                "unset backup-to, change backup-key-file, and set backup-to to another place.");
  }
  return {};
}

}  // namespace

bool are_backups_paused(const ClusterSettings::Values& values, const std::string& cluster_id) {
  const auto owner = values.find(kBackupOwner);
  return values.contains("backup-to") && owner != values.end() && owner->second != cluster_id;
}

Result<void> try_backup_target(const std::string& target, const std::stop_token& stop) {
  const Result<void> tried =
      with_backup_store({.to = target}, stop, [](BackupStore& store) -> Result<void> {
        const std::string name = "write-check-" + random_id();
        if (auto written = store.put(name, name); !written) return written;
        const Result<std::string> read = store.get(name);
        // A bucket may forbid removals, to protect its backups.
        [[maybe_unused]] const Result<void> removed = store.remove(name);
        return read ? Result<void>() : fail(read);
      });
  if (tried) return {};
  const std::string& cause = tried.error().message;
  return fail(ErrorCode::io_error,
              "It cannot write to " + target + ": " + cause + (cause.ends_with('.') ? "" : "."));
}

LoadedConfig NodeSettings::own() const {
  const std::lock_guard lock(mutex_);
  return own_;
}

void NodeSettings::reload(const LoadedConfig& loaded) {
  const std::lock_guard lock(mutex_);
  for (const Setting& setting : serve_settings()) {
    if (!setting.is_live) continue;
    own_.given.erase(setting.name);
    const auto given = loaded.given.find(setting.name);
    if (given != loaded.given.end()) own_.given.insert(*given);
  }
  HttpOptions& http = own_.config.http;
  http.cors_origins = loaded.config.http.cors_origins;
  http.log_requests = loaded.config.http.log_requests;
  http.trusted_proxies = loaded.config.http.trusted_proxies;
  http.database_domain = loaded.config.http.database_domain;
}

NodeSettings::Resolved NodeSettings::resolve(ClusterSettings::Values values,
                                             const std::string& cluster_id) const {
  const LoadedConfig node = own();
  const bool is_witness = node.config.cluster.nodes.front().witness;
  if (are_backups_paused(values, cluster_id)) values.erase("backup-to");
  std::erase_if(values, [&](const auto& each) {
    return node.given.contains(each.first) || (is_witness && each.first.starts_with("backup-"));
  });
  Resolved resolved;
  for (auto& [name, value] : values) {
    const bool is_url = is_secret_url(name);
    if ((!accepts_secret(name) && !is_url) || !SecretFiles::is_name(value)) continue;
    if (const auto found = secrets_.find(value)) {
      value = is_url ? found->text : found->path;
      continue;
    }
    resolved.lacking_secrets.push_back(value);
    resolved.problems.push_back({.name = name,
                                 .detail = "It lacks the " + std::string(is_url ? "URL" : "file") +
                                           " of " + name +
                                           ". If no other node has it, set that again."});
  }
  LayeredConfig layered = with_cluster_values(node, values);
  resolved.config = std::move(layered.config);
  std::ranges::move(layered.mistakes, std::back_inserter(resolved.problems));
  for (const SettingMistake& problem : resolved.problems) {
    if (problem.name.starts_with("backup-")) resolved.config.backup.to.clear();
    if (problem.name.starts_with("jwt-")) resolved.config.jwt.keys.clear();
    if (problem.name == "notify-url") resolved.config.notifications.notify_url.clear();
    if (problem.name == "ping-url") resolved.config.notifications.ping_url.clear();
  }
  return resolved;
}

std::string NodeSettings::judge(const SettingTrial& trial, const ClusterSettings::Values& present,
                                const std::string& cluster_id, const std::stop_token& stop) const {
  if (own().config.cluster.nodes.front().witness && trial.name.starts_with("backup-")) return {};
  const std::string secret = SecretFiles::name_of(trial.secret);
  const bool is_new = !trial.secret.empty() && !secrets_.find(secret);
  if (is_new) {
    if (const auto added = secrets_.add(trial.secret); !added) return added.error().message;
  }
  const Result<void> tried = try_change(trial, present, cluster_id, stop);
  if (tried) return {};
  std::string refusal = tried.error().message;
  if (const auto copy = is_new ? secrets_.find(secret) : std::nullopt) {
    // The user knows nothing of this node's copy.
    if (const std::size_t at = refusal.find(copy->path); at != std::string::npos)
      refusal.replace(at, copy->path.size(), "the given file");
    secrets_.remove(secret);
  }
  return refusal;
}

Result<void> NodeSettings::try_change(const SettingTrial& trial,
                                      const ClusterSettings::Values& present,
                                      const std::string& cluster_id,
                                      const std::stop_token& stop) const {
  // A file is checked even where a node has its own, because the next node may not.
  if (const auto file = secrets_.find(SecretFiles::name_of(trial.secret));
      file && accepts_secret(trial.name)) {
    if (trial.name == "jwt-keys") {
      if (auto usable = KeySource::check(file->path); !usable) return usable;
    } else if (const auto key = BackupKey::read(file->path); !key) {
      return fail(key);
    }
  }
  if (own().given.contains(trial.name)) return {};
  const Resolved before = resolve(present, cluster_id);
  const Resolved after = resolve(trial.values, cluster_id);
  const bool begins_backup = trial.name == "backup-to" && trial.values.contains(trial.name);
  for (const SettingMistake& problem : after.problems) {
    // Other problems that the node already has must not block the changes that end them.
    if (std::ranges::count(before.problems, problem) == 0 ||
        (begins_backup && problem.name.starts_with("backup-")))
      return fail(ErrorCode::malformed_request, problem.detail);
  }
  const std::string& keys = after.config.jwt.keys;
  if (trial.name == "jwt-keys" && trial.secret.empty() && !keys.empty())
    return KeySource::check(keys);
  const BackupOptions& backup = after.config.backup;
  if (backup.to.empty() || !(begins_backup || trial.name == "backup-key-file")) return {};
  if (auto writable = try_backup_target(backup.to, stop); !writable) return writable;
  return with_backup_store(backup, stop, [&](BackupStore& store) {
    const Result<void> fits = try_backup_key(store, cluster_id);
    // A large bucket takes longer to list. The keeper checks the key too, without a time limit.
    const bool is_late = !fits && fits.error().code == ErrorCode::io_error && store.is_cancelled &&
                         !stop.stop_requested();
    return is_late ? Result<void>() : fits;
  });
}

}  // namespace quorate
