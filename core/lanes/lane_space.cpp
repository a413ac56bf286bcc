#include "core/lanes/lane_space.hpp"

#include <algorithm>

#include "core/util/error_reason.hpp"

namespace quorate {

SpaceForWrites::Room LaneSpace::room_for_batch(ConsistencyMode mode) const {
  Room room = disks_.room_for_batch(mode);
  const std::uint64_t limit = max_bytes_;
  const std::uint64_t left = limit - std::min(limit, engine_.size_bytes());
  is_limit_nearest_ = limit != 0 && left < room.growth_bytes;
  if (is_limit_nearest_) room.growth_bytes = left;
  return room;
}

bool LaneSpace::has_room_for(ConsistencyMode mode, std::size_t entry_bytes,
                             std::size_t earlier_bytes) const {
  const bool has_room = disks_.has_room_for(mode, entry_bytes, earlier_bytes);
  if (!has_room) is_limit_nearest_ = false;
  return has_room;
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
