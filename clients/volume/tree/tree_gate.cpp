#include "clients/volume/tree/tree_gate.hpp"

#include <spdlog/spdlog.h>

#include "protocol/volumes/volume_query.hpp"

namespace quorate::volume {

void TreeGate::connect(TreeUplink* uplink) {
  const MutexLock lock(mutex_);
  uplink_ = uplink;
  announce();
}

VolumeState TreeGate::first_state() {
  const MutexLock lock(mutex_);
  return parts_.tree.replica().state;
}

std::uint64_t TreeGate::latest_batch() {
  const MutexLock lock(mutex_);
  return taken_ + (has_changes() ? 1 : 0);
}

Result<std::vector<Change>> TreeGate::take_batch() {
  const MutexLock lock(mutex_);
  parts_.tree.remove_leftovers();
  OrObstacle<std::vector<Change>> changes = parts_.tree.unsent().take(parts_.tree.replica());
  if (!changes) return fail(parts_.tree.blocks().error_of(changes.error()));
  ++taken_;
  is_announced_ = false;
  announce();
  return std::move(*changes);
}

void TreeGate::set_max_bytes(std::uint64_t max_bytes) {
  const MutexLock lock(mutex_);
  parts_.tree.set_max_bytes(max_bytes);
}

void TreeGate::set_crowded(bool is_crowded) {
  const MutexLock lock(mutex_);
  parts_.tree.set_crowded(is_crowded);
}

void TreeGate::announce() {
  if (!parts_.local.is_moving()) move_ended_.notify_all();
  if (is_announced_ || uplink_ == nullptr || !has_changes()) return;
  is_announced_ = true;
  uplink_->notice_changes();
}

int TreeGate::overcome(const Obstacle& obstacle) {
  if (obstacle.shortage != nullptr && SteadyTime::clock::now() >= next_warning_) {
    next_warning_ = SteadyTime::clock::now() + kWarningPause;
    spdlog::warn("Refused a change with ENOSPC: {}.", obstacle.shortage);
  }
  if (obstacle.kind == Obstacle::Kind::refusal) return obstacle.error;
  if (uplink_ == nullptr) return EIO;
  if (obstacle.kind == Obstacle::Kind::damage) return repair(obstacle);
  if (obstacle.kind == Obstacle::Kind::cache_fault)
    return give_up(parts_.tree.blocks().error_of(obstacle));
  if (obstacle.kind == Obstacle::Kind::other_move) {
    while (parts_.local.is_moving()) move_ended_.wait(mutex_);
    return 0;
  }
  const std::uint64_t batch = taken_ + 1;
  TreeUplink& uplink = *uplink_;
  const MutexUnlock unlocked(mutex_);
  return uplink.wait_for_room(batch, obstacle.kind == Obstacle::Kind::bulk) ? 0 : EIO;
}

bool TreeGate::is_damaged(BlockPlace place) {
  return !parts_.tree.blocks().read(place.inode, start_of_block(place.number), kBlockBytes);
}

int TreeGate::repair(const Obstacle& damage) {
  CachedBlocks& blocks = parts_.tree.blocks();
  // Damage rarely ends with one block.
  std::vector<BlockPlace> wanted{damage.place};
  for (std::uint32_t ahead = 1; ahead < kMaxWantedBlocks; ++ahead) {
    const BlockPlace place{damage.place.inode, damage.place.number + ahead};
    if (is_damaged(place)) wanted.push_back(place);
  }
  // An edit of the block may still be unsent.
  const std::uint64_t batch = taken_ + (has_changes() ? 1 : 0);
  std::optional<std::vector<Change>> fetched;
  {
    TreeUplink& uplink = *uplink_;
    const MutexUnlock unlocked(mutex_);
    fetched = uplink.fetch_after(batch, wanted);
  }
  if (!fetched) return EIO;

  std::size_t repaired = 0;
  for (const Change& change : *fetched) {
    const auto* const block = std::get_if<BlockRow>(&change);
    // The cluster's copy of an unsent or local block is not the one that was lost.
    if (block == nullptr || block_checksum(block->bytes) != blocks.checksums().at(block->place))
      continue;
    if (const Result<void> stored = blocks.replace(*block); !stored) return give_up(stored.error());
    ++repaired;
  }
  if (is_damaged(damage.place)) return give_up(blocks.error_of(damage));
  spdlog::warn("The cache file {}/{} was damaged. Fetched {} of its blocks from the cluster.",
               blocks.directory().string(), damage.place.inode, repaired);
  return 0;
}

int TreeGate::give_up(const Error& error, AfterFailure next) {
  TreeUplink& uplink = *uplink_;
  const MutexUnlock unlocked(mutex_);
  uplink.give_up(error, next);
  return EIO;
}

}  // namespace quorate::volume
