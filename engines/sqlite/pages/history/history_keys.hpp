// The index of the history by the keys of rows, as the table history_keys has it. The blocks of
// each 4 MiB form a run. A run has 256 slots, which are rows of that table, and each slot lists the
// hashes of keys with the places of their blocks. So adding to the index rewrites only the pages of
// the last run, expiry removes whole runs, and a search reads one slot of each run.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/history/history_block.hpp"
#include "core/history/history_query.hpp"

namespace quorate::pages {

inline constexpr std::uint32_t kSlotsInKeyRun = 256;

// Takes StoredBlock::begin, and returns the number of the first slot of that block's run.
std::int64_t first_slot_of_run(std::uint64_t begin);

// Keys that SQLite takes for equal have the same hash. Its slot is the rest of a division by
// kSlotsInKeyRun.
std::uint32_t hash_of_key(std::string_view table, const Row& key);
// Returns the hashes of the keys that the block's rows had before and after. They may repeat.
std::vector<std::uint32_t> key_hashes_in(std::string_view block);

// Gathers what some blocks of one run append to its slots.
class KeySlots {
 public:
  void add(const HistoryBlock& block);
  const std::string& entries(std::uint32_t slot) const { return entries_.at(slot); }

 private:
  std::array<std::string, kSlotsInKeyRun> entries_;
  // Of the last entry in each slot.
  std::array<HistoryPlace, kSlotsInKeyRun> places_{};
};

// Appends the places that a slot has for this hash. Returns false if the entries are malformed.
bool find_in_slot(std::string_view entries, std::uint32_t hash, std::vector<HistoryPlace>& places);

}  // namespace quorate::pages
