// Tells whether machines have the same directory at a path: the first to ask leaves a random id in
// it.
#pragma once

#include <filesystem>
#include <string>

namespace quorate {

// Blocks. Returns an empty text if it cannot tell.
std::string find_directory_id(const std::filesystem::path& directory);

}  // namespace quorate
