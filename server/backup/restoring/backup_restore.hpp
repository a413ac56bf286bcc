// Restores all databases of a backup, or one, as of any point that it covers. Blocks.
//
// Errors: not_found (the backup does not cover the point, or with unknown_database, no database had
// that name then), io_error, disk_full, shutting_down, corrupt (also if the data differs from what
// the cluster had).
#pragma once

#include <string>

#include "core/cluster/cluster_config.hpp"
#include "server/backup/format/backup_point.hpp"
#include "server/backup/restoring/restored_node.hpp"

namespace quorate {

// Fails with precondition_failed if the node has a database, or a file that would be applied to a
// new one, such as a journal.
Result<void> check_vacant(const NodeConfig& node);

// Creates the files of the only node of a new cluster, with every database under its former id; or
// with `main` alone, if that is the `database`. For any other name, the node's database is a plain
// SQLite file with that one's data, and the node has no other files.
Result<RestoredNode> restore_node(BackupStore& store, const BackupCatalog& catalog,
                                  const BackupMoment& moment, const std::string& database,
                                  const NodeConfig& node, const OnRead& on_read);

// Rebuilds all databases, or the one with this name unless that is empty, and keeps none. Works in
// a directory of its own below `directory`.
Result<RestoredNode> verify_backup(BackupReader& reader, const BackupMoment& moment,
                                   const std::string& database, const std::string& directory);

// Writes the database with this name to a new plain SQLite file. Works in a directory beside it.
Result<RestoredNode> export_database(BackupReader& reader, const BackupPoint& point,
                                     const std::string& name, const std::filesystem::path& target);

}  // namespace quorate
