// Copies a database as it was at a point in time from the backup of a running cluster. Any process
// that can read the backup may do so, with or without a data node.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "config/serve_config.hpp"
#include "core/coordinator/cluster.hpp"
#include "server/backup/format/backup_point.hpp"

namespace quorate {

struct PastDatabase {
  // The database that had this name then, which may be `main` or have been deleted since.
  std::string name;
  // Without an index or a time, the present.
  BackupMoment moment;
};

using BackupWork =
    std::function<Result<void>(BackupStore&, const BackupCatalog&, const BackupPoint&)>;

// Finds the point, and runs the work. Blocks, and waits for the backup's next round if the point
// is recent. `is_cancelled` is called on another thread. Errors: malformed_request (the point is in
// the future), not_found (the backup does not cover it; with unknown_database, no database had the
// name), node_unavailable (the backup has not got that far), shutting_down, and those of the store.
Result<void> read_own_backup(Cluster& cluster, const BackupOptions& options,
                             const PastDatabase& wanted, const std::function<bool()>& is_cancelled,
                             const BackupWork& work);

// The same, where the work writes the database to a new plain SQLite file.
Result<void> copy_past_database(Cluster& cluster, const BackupOptions& options,
                                const PastDatabase& wanted, const std::filesystem::path& target,
                                const std::function<bool()>& is_cancelled);

}  // namespace quorate
