// Tells a restore that holds a volume from its hosts.
#pragma once

namespace quorate::volume {

// It reports this as its directory.
inline constexpr const char* kRestoreDirectory = "(restore)";

}  // namespace quorate::volume
