#include "config/backup_settings.hpp"

#include "config/setting_makers.hpp"

namespace quorate {

void add_backup_settings(std::vector<Setting>& settings) {
  const std::string group = "Backups";
  settings.push_back(text(
      "backup-to", group, "DIR|URL", [](ServeConfig& c) -> auto& { return c.backup.to; },
      "Where to keep backups, from which `quorate restore` can go back to any point in time: a "
      "directory, best on another machine's disk, or s3://BUCKET/PREFIX, with credentials where "
      "Amazon's tools look for them. The leader writes, so all data nodes must share it."));
  settings.push_back(text(
      "backup-key-file", group, "FILE", [](ServeConfig& c) -> auto& { return c.backup.key_file; },
      "Encrypt the backup with the key in this file, as `openssl rand -hex 32` prints one. "
      "Without the key, nothing can be restored."));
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
  settings.push_back(
      {.name = "backup-check-every-ms",
       .group = group,
       .value_name = "MS|off",
       .documentation = "How often the leader restores its latest backup, to check it.",
       .default_text = std::to_string(defaults().backup.check_every.count()),
       .apply = setter([](ServeConfig& c) -> auto& { return c.backup.check_every; },
                       parse_milliseconds_or_off)});
  settings.push_back(text(
      "backup-check-dir", group, "DIR",
      [](ServeConfig& c) -> auto& { return c.backup.check_directory; },
      "Where that check restores the backup. By default, beside the database."));
}

}  // namespace quorate
