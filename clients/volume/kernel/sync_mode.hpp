// What waits for the cluster: the values of `quorate run --sync`.
#pragma once

#include <cstdint>

namespace quorate::volume {

enum class SyncMode : std::uint8_t {
  // As the next, and also closing a written file and any change of names, sizes or modes.
  commit,
  // fsync, its like, and SQLite's commits.
  fsync,
  // No call, but the bytes that pass through the relay.
  response,
};

}  // namespace quorate::volume
