// Lists the databases that a backup has had, from its manifests and the changes of the catalog in
// its log. No snapshot is read. Blocks.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "server/backup/format/backup_reader.hpp"

namespace quorate {

struct BackedUpDatabase {
  std::string name;
  std::int64_t created_ms = 0;
  // For a deleted one: the last index at which it is known to have existed.
  std::optional<Index> last_index = {};
  bool is_volume = false;
};

using BackedUpDatabases = std::map<DatabaseId, BackedUpDatabase>;

// Returns those that have had a name, without `main`. Before `from`, only the manifests are read: a
// database may be missing, or have too low a `last_index`. Errors: the reader's.
Result<BackedUpDatabases> list_backed_up_databases(BackupReader& reader, Index from);

}  // namespace quorate
