// Frees removed files on a thread of its own. The system frees a file's blocks and cached pages
// when its last descriptor is closed, which takes a millisecond or two for each megabyte.
#pragma once

#include <memory>

#include "base/files/disk.hpp"

namespace quorate {

// Cuts a little off a writable file that has no name and no other reader. Returns whether it did.
bool free_last_part(const DiskFile& file);

// Closes the file soon, or at once if too many are waiting. Under contention, it is first freed
// part by part, so its removal must be durable. Thread-safe.
void close_in_background(std::unique_ptr<DiskFile> file);

}  // namespace quorate
