// Restores from a backup of a cluster that has had further databases: all of them, or one. Blocks.
#pragma once

#include <filesystem>
#include <string>

#include "core/cluster/cluster_config.hpp"
#include "server/backup/format/backup_point.hpp"
#include "server/backup/restoring/restored_node.hpp"

namespace quorate {

// The directory of each `node` below must exist, and be empty. Errors: not_found (the backup does
// not cover the moment, or with unknown_database, no database had that name then), corrupt,
// io_error, disk_full, shutting_down.

// Creates the files of the only node of a new cluster, with every database under its former id; or
// with `main` alone, if that is the `name`. For any other name, the node's database is a plain
// SQLite file with that one's data, and the node has no other files.
Result<RestoredNode> restore_databases(BackupReader& reader, const BackupMoment& moment,
                                       const std::string& name, const NodeConfig& node);

// Rebuilds all databases, or the one with this name unless that is empty, and keeps none.
Result<RestoredNode> verify_databases(BackupReader& reader, const BackupMoment& moment,
                                      const std::string& name, const NodeConfig& node);

// Writes the database with this name, which may be `main`, to a new plain SQLite file. Works in a
// directory beside it, which is removed afterwards.
Result<RestoredNode> export_database(BackupReader& reader, const BackupPoint& point,
                                     const std::string& name, const std::filesystem::path& target);

}  // namespace quorate
