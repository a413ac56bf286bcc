// Why an operation on the tree cannot finish while it holds the lock. It leaves the tree
// consistent, and unless it was refused, it is attempted again once the obstacle is gone.
#pragma once

#include <cerrno>
#include <cstdint>
#include <expected>

#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

struct Obstacle {
  enum class Kind : std::uint8_t {
    // The caller gets `error`.
    refusal,
    // Too much is unsent.
    no_room,
    // The same, for a file of which much is unsent.
    bulk,
    // Another directory is being moved into or out of a local path.
    other_move,
    // The cache lacks the right bytes at `place`.
    damage,
    // The cache's file of `place` cannot be written, because of `error`.
    cache_fault,
  };

  Kind kind = Kind::refusal;
  int error = 0;
  BlockPlace place = {};
  // Why there is no space, for the log.
  const char* shortage = nullptr;
};

template <typename T>
using OrObstacle = std::expected<T, Obstacle>;

inline std::unexpected<Obstacle> refuse_with(int error) {
  return std::unexpected(Obstacle{.error = error});
}

inline constexpr const char* kAtSizeLimit =
    "the volume would exceed its size limit. Delete files, or raise it with `quorate db limit`";
inline constexpr const char* kAtFileLimit = "the volume has reached its limit of files";
inline constexpr const char* kCacheDiskIsFull = "the disk of the cache is full";

inline std::unexpected<Obstacle> lack_space(const char* shortage) {
  return std::unexpected(Obstacle{.error = ENOSPC, .shortage = shortage});
}

inline std::unexpected<Obstacle> blocked_by(Obstacle::Kind kind) {
  return std::unexpected(Obstacle{.kind = kind});
}

template <typename T>
std::unexpected<Obstacle> blocked_by(const OrObstacle<T>& failed) {
  return std::unexpected(failed.error());
}

}  // namespace quorate::volume
