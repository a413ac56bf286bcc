// Keeps the files of a node's databases other than `main`, beside the node's database PATH. The
// catalog is PATH-catalog. The directory PATH-databases has ID.db for each database, and further
// files whose names begin like that. Neither exists before it is needed. Calls block.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/cluster/cluster_config.hpp"
#include "core/storage/database_store.hpp"

namespace quorate {

std::filesystem::path catalog_file_of(const NodeConfig& node);
std::filesystem::path databases_directory_of(const NodeConfig& node);
// Also for `main`, which a store can open for a node that does not run.
std::filesystem::path database_path_of(const NodeConfig& node, DatabaseId id);

// Touches no file of a database. Only one store of a node may be in use at a time.
std::shared_ptr<DatabaseStore> open_node_databases(const std::string& engine,
                                                   const NodeConfig& node);

// Returns all files of each database. Error: io_error.
using FilesByDatabase = std::map<DatabaseId, std::vector<std::filesystem::path>>;
Result<FilesByDatabase> list_database_files(const NodeConfig& node);

// Durably moves these files into PATH-databases/before-INSTANCE, and returns that directory, which
// is created only for them. Errors: io_error, disk_full.
Result<std::filesystem::path> set_database_files_aside(const NodeConfig& node, Instance instance,
                                                       const FilesByDatabase& files);

// Durably moves all further databases there, and the catalog to
// PATH-catalog.before-INSTANCE, if there are any. For a node that starts a new log with this
// instance: nothing shows that its files are of the cluster's present timeline. May be repeated.
// Errors: io_error, disk_full.
Result<void> set_node_databases_aside(const NodeConfig& node, Instance instance);

}  // namespace quorate
