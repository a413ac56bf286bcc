// What a backup knows about every change, to find the moment before a mistake.
#pragma once

#include <map>
#include <ostream>
#include <string>
#include <vector>

#include "server/backup/restoring/backup_restore.hpp"

namespace quorate {

// A log entry that has changed something.
struct LoggedEntry {
  // A large one has several parts. Its database is unchanged from before `first` until `index`.
  Index index = 0;
  Index first = 0;
  std::int64_t time_ms = 0;
  // As print_history() shows it.
  std::string text = {};
  // Those whose rows it has changed.
  std::vector<std::string> tables = {};
  bool has_definitions = false;
  // Whether it is known to have several transactions.
  bool is_shared = false;
  // How many rows it has deleted from each table.
  std::map<std::string, std::uint64_t> deleted = {};
  // Empty unless the entries of several databases are listed.
  std::string database = {};
};

// Returns the one with the moment's index, or those within the second of its time, among the
// entries of the databases that have had this name.
Result<std::vector<LoggedEntry>> find_entries(BackupStore& store, const BackupCatalog& catalog,
                                              const BackupMoment& moment,
                                              const std::string& database);

// Prints a line for each log entry that changed something between two times: its time, its index,
// and how many rows of which tables. With `database` or `table`, only those that changed it.
// Returns the number of lines.
Result<std::size_t> print_history(BackupStore& store, const BackupCatalog& catalog,
                                  std::int64_t since_ms, std::int64_t until_ms,
                                  const std::string& database, const std::string& table,
                                  std::ostream& out);

}  // namespace quorate
