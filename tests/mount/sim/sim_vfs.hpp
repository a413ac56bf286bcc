// A VFS that makes the requests to a SimMount which SQLite's own would cause through the kernel.
#pragma once

namespace quorate::mount_sim {

// Makes it the default. It passes on all files outside of kMountDirectory.
void install_mount_vfs();

}  // namespace quorate::mount_sim
