// How far the leader has got in each sequence of transactions (core/data/sequence_place.hpp).
// Forgetting a sequence is safe, because its transactions are then returned to their sender.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "core/data/sequence_place.hpp"

namespace quorate {

// Threads: the writer.
class SequenceOrder {
 public:
  // Returns true if the transaction may run now, and notes that it does.
  bool admit(const SequencePlace& place) {
    if (place.sequence == 0) return true;
    if (sequences_.size() > kMostSequences) clear();
    Progress& known = sequences_[place.sequence];
    if (place.follows == 0 && place.round > known.round) known = {.round = place.round};
    if (!known.allows(place)) return false;
    known.last = std::max(known.last, place.number);
    return true;
  }

  // The transaction was admitted, but will run later.
  void postpone(const SequencePlace& place) {
    const auto known = sequences_.find(place.sequence);
    if (known != sequences_.end() && known->second.allows(place))
      known->second.last = place.follows;
  }

  // Whether a transaction that was admitted would now overtake one that is postponed.
  bool is_early(const SequencePlace& place) const {
    if (place.sequence == 0) return false;
    const auto known = sequences_.find(place.sequence);
    return known == sequences_.end() || !known->second.allows(place);
  }

  // Must be called when admitted transactions are returned.
  void clear() { sequences_.clear(); }

 private:
  static constexpr std::size_t kMostSequences = 4'096;

  struct Progress {
    bool allows(const SequencePlace& place) const {
      return place.round == round && place.follows <= last;
    }
    std::uint64_t round = 0;
    // All up to this number have been admitted.
    std::uint64_t last = 0;
  };

  std::map<std::uint64_t, Progress> sequences_;
};

}  // namespace quorate
