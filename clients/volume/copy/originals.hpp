// The files that a directory has before it becomes a volume.
#pragma once

#include <filesystem>

#include "core/util/error.hpp"

namespace quorate::volume {

// Whether a mount would hide files that are not imported. It ignores lost+found, and originals that
// an import has set aside within the directory. Error: io_error.
Result<bool> has_files(const std::filesystem::path& directory);

}  // namespace quorate::volume
