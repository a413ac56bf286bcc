// A special HistoryQuery, which finds the last entry up to an index that the history has recorded.
// Its page has one block without bytes, with that entry's index and time, even if the entry was the
// last to expire. Both are 0 if there is none.
#pragma once

#include "core/history/history_query.hpp"

namespace quorate {

inline HistoryQuery last_entry_query(std::uint64_t index) {
  return {.from = HistoryPlace::end_of(index), .is_backwards = true};
}

inline bool is_last_entry_query(const HistoryQuery& query) {
  return query.is_backwards && query.max_bytes == 0;
}

}  // namespace quorate
