// Writes keys, certificates and settings so that a power cut leaves a file whole or as it was.
// Blocks. Errors: disk_full, io_error.
#pragma once

#include <filesystem>
#include <string_view>

#include "base/util/error.hpp"

namespace quorate {

// Fails if the file exists. Only its owner may read it if its name ends in .key.
Result<void> write_new_file(const std::filesystem::path& path, std::string_view text);

// Follows a symbolic link, and keeps the file's permissions and, if it may, its owner.
Result<void> replace_small_file(const std::filesystem::path& path, std::string_view text);

}  // namespace quorate
