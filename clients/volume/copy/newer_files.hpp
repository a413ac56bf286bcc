// Keeps a host's files from being overwritten by a cluster that has gone back in time.
#pragma once

#include <atomic>

#include "clients/volume/copy/host_note.hpp"

namespace quorate::volume {

// Must precede each follower of a host's cache, and removes the note. If that is ahead of the
// volume, it first saves the files in the cache's directory, as an export would. If the note lacks
// the names, it moves them instead. Blocks. After an error or a kill, it can be repeated. Errors:
// io_error, disk_full.
Result<void> keep_newer_files(const HostNote& note, const VolumeState& state,
                              const std::atomic<bool>& is_cancelled);

}  // namespace quorate::volume
