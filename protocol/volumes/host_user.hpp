// Names the user whose tokens `quorate run --service` creates for its hosts.
#pragma once

namespace quorate::volume {

// It has the grants of all volumes. Each of its tokens is valid for one.
inline constexpr const char* kHostUser = "volume-host";

}  // namespace quorate::volume
