// Agrees with the kernel on what it caches for a volume, and which requests it can spare.
#pragma once

#include "clients/fuse/libfuse.hpp"

namespace quorate::volume {

// The session's operation `init`.
void choose_kernel_features(void* user_data, fuse_conn_info* kernel);

// Before each write, the kernel asks for the attribute security.capability, unless the file system
// promises to clear set-id bits itself. libfuse 3.14 cannot make that promise, so this adds it to
// the reply to `init`. It also has requests read by RequestTurns. Call it before the session is
// served.
void choose_transport(fuse_session* session);

}  // namespace quorate::volume
