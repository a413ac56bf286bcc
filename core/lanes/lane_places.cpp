#include "core/lanes/lane_places.hpp"

#include <algorithm>
#include <utility>

namespace quorate {
namespace {

// A lane that has not closed by then is busy, and another one is asked.
constexpr std::int64_t kCloseUs = 100'000;
// While streams and transactions hold lanes open, there are up to this many times the usual places.
constexpr std::size_t kMostPlacesFactor = 4;
constexpr std::int64_t kBlockedQueueUs = 1'000'000;

}  // namespace

void LanePlaces::touch(LaneSlot& slot) const {
  if (slot.never_closes) return;
  slot.used_us = node_.now_us();
  if (slot.asked_us && queue_.empty()) ask_to_close(slot, false);
}

void LanePlaces::enqueue(DatabaseId id) {
  if (queue_.empty()) moved_us_ = node_.now_us();
  queue_.push_back(id);
}

// A few more places than lanes that stay open let a database open while another one closes.
std::optional<DatabaseId> LanePlaces::admit_next() {
  constexpr std::size_t kLanesForSpare = 8;
  const std::size_t usual = node_.limits().open_databases;
  if (queue_.empty() || placed_.size() >= usual + usual / kLanesForSpare + extra_places_)
    return std::nullopt;
  const DatabaseId id = queue_.front();
  queue_.pop_front();
  moved_us_ = node_.now_us();
  return id;
}

void LanePlaces::make_room() {
  std::size_t staying = placed_.size() + queue_.size();
  const std::size_t usual = node_.limits().open_databases;
  if (staying <= usual) return;
  std::set<std::pair<std::int64_t, DatabaseId>> by_use;
  for (const DatabaseId id : placed_) {
    LaneSlot& slot = slots_.at(id);
    if (slot.phase == LaneSlot::Phase::closing || slot.asked_us) {
      --staying;
    } else if (slot.phase == LaneSlot::Phase::open && lacking_.find(id) == nullptr) {
      by_use.emplace(slot.used_us, id);
    }
  }
  for (auto next = by_use.begin(); next != by_use.end() && staying > usual; ++next, --staying)
    ask_to_close(slots_.at(next->second), true);
}

void LanePlaces::ask_to_close(LaneSlot& slot, bool must_close) const {
  if (slot.phase != LaneSlot::Phase::open) return;
  slot.asked_us = must_close ? std::optional(node_.now_us()) : std::nullopt;
  slot.lane->ask_to_close(must_close);
}

void LanePlaces::close_unused(std::int64_t now_us) {
  for (const DatabaseId id : placed_) {
    LaneSlot& slot = slots_.at(id);
    if (slot.phase != LaneSlot::Phase::open) continue;
    if (slot.asked_us) {
      if (now_us - *slot.asked_us < kCloseUs) continue;
      ask_to_close(slot, false);
      slot.used_us = now_us;
    }
    // A repair that gets nowhere makes way for others. Neither the write lock nor a snapshot is
    // taken away.
    const bool may_close = lacking_.find(id) != nullptr
                               ? lacking_.has_due(now_us)
                               : !slot.lane->busy_until_us() && !slot.lane->keeps_moments();
    if (may_close && now_us - slot.used_us > to_us(node_.timing().close_after))
      ask_to_close(slot, true);
  }
}

void LanePlaces::unblock(std::int64_t now_us) {
  const std::size_t usual = node_.limits().open_databases;
  if (queue_.empty()) extra_places_ = 0;
  if (queue_.empty() || now_us - moved_us_ < kCloseUs) return;
  extra_places_ = std::min(placed_.size() + queue_.size(), kMostPlacesFactor * usual) - usual;
  if (now_us - moved_us_ < kBlockedQueueUs) return;
  // The open lanes may be waiting for entries that are not delivered while these take the room.
  for (const DatabaseId id : queue_) slots_.at(id).drop_backlog();
}

}  // namespace quorate
