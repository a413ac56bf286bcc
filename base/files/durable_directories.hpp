// Creates directories that survive a power cut. Syncing a file and its directory is not enough if
// that directory is new: its own name is stored in its parent.
#pragma once

#include <filesystem>
#include <system_error>

namespace quorate {

// Creates the directory and its missing parents, and syncs the parent of each. Blocks. Does nothing
// if the directory exists.
[[nodiscard]] std::error_code create_durable_directories(const std::filesystem::path& directory);

}  // namespace quorate
