// Limits the writes of a database by the disks, and by its own size limit.
//
// Threads: members marked [any] may be called from any thread, the others only on the lane's
// strand.
#pragma once

#include <atomic>

#include "core/services/space_keeper.hpp"
#include "core/storage/engine_replica.hpp"

namespace quorate {

class LaneSpace final : public SpaceForWrites {
 public:
  LaneSpace(SpaceKeeper& disks, const EngineReplica& engine) : disks_(disks), engine_(engine) {}

  // [any] See max_file_bytes().
  void set_limit(std::uint64_t max_bytes) { max_bytes_ = max_bytes; }

  bool is_full() const override { return disks_.is_full(); }
  // Under a limit, no batch runs on top of one whose growth is not counted yet.
  bool is_low() const override { return max_bytes_ != 0 || disks_.is_low(); }
  Room room_for_batch(ConsistencyMode mode) const override;
  std::optional<SpaceReservation> reserve(ConsistencyMode mode, EntrySize size) override;
  bool waits_for_others() const override { return disks_.waits_for_others(); }
  bool is_ample() const override { return disks_.is_ample(); }
  Error no_room(ConsistencyMode mode) const override;
  bool writes_wait() const override { return disks_.writes_wait(); }
  bool takes_one_at_a_time() const override { return disks_.takes_one_at_a_time(); }
  void take_one_at_a_time() override { disks_.take_one_at_a_time(); }
  bool has_size_limit() const override { return max_bytes_ != 0; }

 private:
  SpaceKeeper& disks_;
  const EngineReplica& engine_;
  std::atomic<std::uint64_t> max_bytes_ = 0;
  // The limit, and not a disk, has left the least room the last time that anybody asked.
  mutable bool is_limit_nearest_ = false;
};

}  // namespace quorate
