// Agrees with the kernel on what it caches for a volume, and which requests it can spare.
#pragma once

#include "clients/fuse/libfuse.hpp"
#include "clients/volume/kernel/passed_files.hpp"

namespace quorate::volume {

// The session's operation `init`.
void choose_kernel_features(void* user_data, fuse_conn_info* kernel);

// Before each write, the kernel asks for the attribute security.capability, unless the file system
// promises to clear set-id bits itself. libfuse 3.14 cannot make that promise, so this adds it to
// the reply to `init`. It also has requests read by RequestTurns. Call it before the session is
// served. Returns false if libfuse refuses.
bool choose_transport(fuse_session* session);

// libfuse 3.14 knows no passthrough either. This thread's next reply must open a file.
void route_next_reply(const FileRoute& route);

}  // namespace quorate::volume
