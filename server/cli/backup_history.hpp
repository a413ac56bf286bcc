// What a backup knows about every change, to find the moment before a mistake.
#pragma once

#include <ostream>
#include <string>

#include "server/backup/restoring/backup_restore.hpp"

namespace quorate {

// Prints a line for each log entry that changed something between two times: its time, its index,
// and how many rows of which tables. With `database` or `table`, only those that changed it.
// Returns the number of lines.
Result<std::size_t> print_history(BackupStore& store, const BackupCatalog& catalog,
                                  std::int64_t since_ms, std::int64_t until_ms,
                                  const std::string& database, const std::string& table,
                                  std::ostream& out);

}  // namespace quorate
