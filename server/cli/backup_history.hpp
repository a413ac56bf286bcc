// What a backup knows about every change, to find the moment before a mistake.
#pragma once

#include <ostream>
#include <string>

#include "server/backup/backup_catalog.hpp"

namespace quorate {

// Prints a line for each log entry that changed something between two times: its time, its index,
// and how many rows of which tables. With `table`, only those that changed this table. Returns
// the number of lines.
Result<std::size_t> print_history(BackupStore& store, const BackupCatalog& catalog,
                                  std::int64_t since_ms, std::int64_t until_ms,
                                  const std::string& table, std::ostream& out);

}  // namespace quorate
