#include "config/backup_settings.hpp"

#include "config/setting_makers.hpp"

namespace quorate {

void add_backup_settings(std::vector<Setting>& settings) {
  const std::string group = "Backups";
  settings.push_back(text(
      "backup-to", group, "DIR|URL", [](ServeConfig& c) -> auto& { return c.backup.to; },
      "Where to keep backups, from which `quorate restore` can go back to any moment: a directory, "
      "best on another machine's disk, or s3://BUCKET/PREFIX, with the keys in "
      "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Give it to all nodes; the leader writes."));
  settings.push_back(milliseconds(
      "backup-every-ms", group, [](ServeConfig& c) -> auto& { return c.backup.every; },
      "How often to back up new log entries."));
  settings.push_back(milliseconds(
      "backup-snapshot-every-ms", group,
      [](ServeConfig& c) -> auto& { return c.backup.snapshot_every; },
      "How often to back up a full snapshot. Restoring starts from the latest one."));
  settings.push_back(milliseconds(
      "backup-keep-ms", group, [](ServeConfig& c) -> auto& { return c.backup.keep; },
      "How far back a restore can go."));
}

}  // namespace quorate
