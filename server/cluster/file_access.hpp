// Finds out whether this process may use a file, before something fails less clearly on it. Changes
// nothing. All errors are io_error, and say what to do.
#pragma once

#include <filesystem>

#include "base/util/error.hpp"
#include "core/cluster/cluster_config.hpp"

namespace quorate {

Result<void> check_readable(const std::filesystem::path& path);
// A path that does not exist yet passes if it can be created.
Result<void> check_writable(const std::filesystem::path& path);
// Checks the node's database and log, and the files that belong to them.
Result<void> check_writable(const NodeConfig& node);

}  // namespace quorate
