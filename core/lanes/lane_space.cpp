#include "core/lanes/lane_space.hpp"

#include <algorithm>

#include "base/util/error_reason.hpp"

namespace quorate {

SpaceForWrites::Room LaneSpace::room_for_batch(ConsistencyMode mode) const {
  Room room = disks_.room_for_batch(mode);
  const std::uint64_t limit = max_bytes_;
  const std::uint64_t left = limit - std::min(limit, engine_.size_bytes());
  is_limit_nearest_ = limit != 0 && left < room.growth_bytes;
  if (is_limit_nearest_) room.growth_bytes = left;
  constexpr std::uint64_t kMinKeptBytes = 4UL * 1024 * 1024;
  if (limit != 0) room.kept_bytes = std::max(limit, kMinKeptBytes);
  return room;
}

std::optional<SpaceReservation> LaneSpace::reserve(ConsistencyMode mode, EntrySize size) {
  std::optional<SpaceReservation> reserved = disks_.reserve(mode, size);
  if (!reserved) is_limit_nearest_ = false;
  return reserved;
}

Error LaneSpace::no_room(ConsistencyMode mode) const {
  if (!is_limit_nearest_ || disks_.is_full()) return disks_.no_room(mode);
  return {.code = ErrorCode::limit_exceeded,
          .message = "The transaction would make the database larger than its limit of " +
                     std::to_string(max_bytes_) +
                     " bytes. Nothing was written. Delete rows, or raise max_bytes.",
          .reason = ErrorReason::database_full};
}

}  // namespace quorate
