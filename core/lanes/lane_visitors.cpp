#include "core/lanes/lane_visitors.hpp"

#include "base/util/error_reason.hpp"

namespace quorate {
namespace {

// For this long, requests wait for a repair. Then they are told what is wrong.
constexpr std::int64_t kAwaitRepairUs = 3'000'000;

}  // namespace

Error not_running(const NodeId& node) {
  return database_not_open(node, "Node " + node + " is not running.");
}

std::optional<Error> LaneVisitors::refusal_of(DatabaseId id, const LaneSlot& slot,
                                              bool is_client) const {
  const NodeId& node = node_.id();
  if (slot.is_dropped) return database_gone();
  if (is_stopped_) return not_running(node);
  if (is_client && slot.is_stalled())
    return database_not_open(node, "The database of node " + node + " does not respond.");
  const LackingDatabases::Lack* const lack = lacking_.find(id);
  if (lack == nullptr || (!is_client && slot.phase == LaneSlot::Phase::open)) return std::nullopt;
  Error error = database_not_open(
      node, "Node " + node + " has no usable copy of this database at the moment. " + lack->why);
  if (lack->is_unusable || node_.now_us() - lack->since_us > kAwaitRepairUs)
    error.reason = ErrorReason::none;
  return error;
}

std::optional<Error> LaneVisitors::overload() const {
  if (visitors_ < node_.limits().queue_transactions) return std::nullopt;
  return Error{.code = ErrorCode::overloaded,
               .message = "Too many requests wait for databases to be opened. Retry shortly."};
}

void LaneVisitors::add(DatabaseId id, LaneSlot& slot, LaneSlot::Visitor visitor) {
  slot.visitors.push_back(std::move(visitor));
  visited_.insert(id);
  ++visitors_;
}

LaneVisitors::Due LaneVisitors::take_due(DatabaseId id, LaneSlot& slot) {
  const bool is_open = slot.phase == LaneSlot::Phase::open;
  Due due{.use = is_open ? slot.runtime->use() : SharedCount::Share()};
  for (LaneSlot::Visitor& visitor : std::exchange(slot.visitors, {})) {
    if (auto refusal = refusal_of(id, slot, visitor.is_client)) {
      due.visits.emplace_back(std::move(visitor.visit), fail(std::move(*refusal)));
    } else if (is_open) {
      due.visits.emplace_back(std::move(visitor.visit), slot.lane.get());
    } else if (visitor.deadline_us <= node_.now_us()) {
      due.visits.emplace_back(
          std::move(visitor.visit),
          fail(ErrorCode::deadline_exceeded, "The deadline passed before the database was open."));
    } else {
      slot.visitors.push_back(std::move(visitor));
    }
  }
  visitors_ -= due.visits.size();
  if (slot.visitors.empty()) visited_.erase(id);
  return due;
}

}  // namespace quorate
