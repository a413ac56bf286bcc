// Makes the directory below a volume's mount immutable, as `chattr +i` does. That outlasts a
// reboot, and binds root too. So nothing can write there while the volume is elsewhere.
//
// Threads: any. The directory has no live mount. A dead one is removed.
#pragma once

#include <filesystem>

#include "base/util/error.hpp"

namespace quorate::volume {

// Logs a warning if its file system has no such flag.
void guard_directory(const std::filesystem::path& directory);
// Succeeds if it has no guard. Error: io_error.
Result<void> unguard_directory(const std::filesystem::path& directory);

}  // namespace quorate::volume
