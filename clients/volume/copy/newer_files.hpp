// Keeps a host's files from being overwritten by a cluster that has gone back in time.
#pragma once

#include <atomic>

#include "clients/volume/copy/host_note.hpp"
#include "clients/volume/link/cluster_volume.hpp"

namespace quorate::volume {

// Call it before a follower uses the cache. If the cache may be newer than the volume, it saves the
// files in the cache's directory, as an export would. If the note lacks the names, it copies them
// under their numbers. Then it notes the volume's state. Blocks. After an error or a kill, it can
// be repeated. Errors: io_error, disk_full.
Result<void> keep_newer_files(const HostNote& note, const ClusterClient& cluster,
                              const FoundVolume& volume, const std::atomic<bool>& is_cancelled);

}  // namespace quorate::volume
