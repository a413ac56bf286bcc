#include "core/lanes/missing_copies.hpp"

#include <algorithm>
#include <utility>

namespace quorate {

void MissingCopies::add(DatabaseId id, Error why) {
  {
    const std::lock_guard lock(mutex_);
    unreported_.try_emplace(id, services_.consensus.view().last_index, std::move(why));
  }
  report_certain();
}

void MissingCopies::report_certain() {
  std::unique_lock lock(mutex_);
  if (unreported_.empty()) return;
  // A new leader may have cut the log.
  const Index log_end = services_.consensus.view().last_index;
  std::map<DatabaseId, Missing> certain;
  for (auto next = unreported_.begin(); next != unreported_.end();) {
    const auto each = next++;
    if (services_.delivered.index() >= std::min(each->second.log_end, log_end))
      certain.insert(unreported_.extract(each));
  }
  lock.unlock();
  for (const auto& [id, missing] : certain) {
    if (const auto record = services_.catalog.find(id))
      services_.listener.on_lane_down(record->info, NodeState::quarantined, missing.why);
  }
}

}  // namespace quorate
