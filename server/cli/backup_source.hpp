// How the commands that read a continuous backup open it, and name a moment in it. Blocks.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "server/backup/restoring/backup_restore.hpp"

namespace quorate {

// As given on the command line.
struct BackupPlace {
  std::string from;
  std::string key_file;
  std::string cluster_id;
  // An index, or a time with its zone such as 2026-05-01T12:30:00Z. May be empty.
  std::string to;
  // The name of one database. Empty: all of them.
  std::string database;
};

struct OpenBackup {
  std::unique_ptr<BackupStore> store;
  BackupCatalog catalog;
  BackupMoment moment;
};

// Error: malformed_request.
Result<BackupMoment> parse_moment(const std::string& text);

// Returns the message for a place without a backup.
std::string no_backup(const BackupPlace& place);

// Also sets the umask, so that only their owner can read the files that are restored.
Result<OpenBackup> open_backup(const BackupPlace& place);

// Shows how far restore_node() or verify_backup() is, and warns if the backup may lack something.
Result<RestoredNode> show_progress(const char* what,
                                   const std::function<Result<RestoredNode>(const OnRead&)>& work);

// Unlike std::filesystem::temp_directory_path(), this does not fail if there is no such directory:
// most commands need none.
std::string temporary_directory();

}  // namespace quorate
