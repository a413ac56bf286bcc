// A host without a command cannot kill the programs that use its files. Once another host may
// change the volume, the kernel must not serve them from its cache.
#pragma once

#include "clients/volume/kernel/file_helper.hpp"
#include "clients/volume/kernel/volume_mount.hpp"

namespace quorate::volume {

// From now on, reads of the files that are open fail. Takes at most two seconds.
void evict_open_files(VolumeCalls& calls, const VolumeMount& mount, const FileHelper& helper);

}  // namespace quorate::volume
