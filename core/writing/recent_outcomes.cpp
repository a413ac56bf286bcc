#include "core/writing/recent_outcomes.hpp"

#include <algorithm>

#include "core/wire/wire_codec.hpp"

namespace quorate {

std::size_t RecentOutcomes::size_of(const Outcomes::value_type& known) {
  // Pointers in the table and in the order, and what the allocator adds.
  constexpr std::size_t kOverhead = 64;
  return sizeof(known) + known.first.size() + known.second.packed.size() + kOverhead;
}

void RecentOutcomes::remember(const std::string& id, Index index,
                              const Result<WriteReceipt>& outcome, DatabaseId database) {
  const auto [place, is_new] = outcomes_.try_emplace(id);
  Known& known = place->second;
  // An applied transaction stays applied. A refusal may change, because another leader can still
  // apply a later copy.
  if (known.is_applied) return;
  if (is_new) {
    order_.push_back(&place->first);
  } else {
    bytes_ -= size_of(*place);
  }
  known = {.index = index,
           .database = database,
           .is_applied = outcome.has_value(),
           .packed = pack(outcome)};
  bytes_ += size_of(*place);
  while (bytes_ > kMaxBytes || order_.size() > kMaxOutcomes) forget_oldest();
}

void RecentOutcomes::forget_oldest() {
  const auto oldest = outcomes_.find(*order_.front());
  Index& forgotten = forgotten_[oldest->second.database];
  forgotten = std::max(forgotten, oldest->second.index);
  bytes_ -= size_of(*oldest);
  order_.pop_front();
  outcomes_.erase(oldest);
}

std::optional<Result<WriteReceipt>> RecentOutcomes::find(const std::string& id) const {
  const auto known = outcomes_.find(id);
  if (known == outcomes_.end()) return std::nullopt;
  return unpack_write_answer(known->second.packed);
}

}  // namespace quorate
