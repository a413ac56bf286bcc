#include "engines/sqlite/pages/history/history_indexer.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace quorate::pages {
namespace {

// The SQL comments are for people who look at the schema.
constexpr const char* kCreateDerived = R"(
CREATE TABLE history_derived (   -- there is one row
  lineage BLOB NOT NULL,         -- what has become of the tables
  unfollowed INTEGER NOT NULL,   -- blocks from this place on may change it
  unindexed INTEGER NOT NULL     -- blocks from this place on are not in history_keys
);
CREATE TABLE history_keys (
  slot INTEGER PRIMARY KEY,      -- 256 for each 4 MiB of history.bytes_before
  entries BLOB NOT NULL          -- hashes of keys, with the places of their blocks
);
INSERT INTO history_derived VALUES (zeroblob(8), 0, 0))";

// A search reads up to this much, and in exchange most entries write nothing to the index.
constexpr std::uint64_t kMostUnindexedBytes = 256UL * 1024;

}  // namespace

template <typename Visit>
void HistoryIndexer::for_each_block_from(HistoryPlace place, const Visit& visit) {
  for (bool has_more = true; has_more;) {
    HistoryPage page{.through = std::numeric_limits<std::int64_t>::max()};
    store_.read_blocks({.from = place, .max_bytes = kMostUnindexedBytes}, page);
    for (const HistoryBlock& block : page.blocks) {
      if (!visit(block)) return;
      place = block.place.next();
    }
    has_more = page.has_more;
  }
}

HistoryIndexer::HistoryIndexer(SQLite::Database& state, HistoryStore& store)
    : state_(state), store_(store) {
  if (!store_.has_derived()) state_.exec(kCreateDerived);
  marks_ = store_.marks();
  lineage_ = *store_.lineage();
  forget(store_.head().oldest, store_.first_from({}));
  for_each_block_from(marks_.unfollowed, [this](const HistoryBlock& block) {
    follow(block.place, block.bytes);
    return true;
  });
  new_bytes_ = 0;
  count_unindexed();
}

void HistoryIndexer::count_unindexed() {
  const auto first = store_.first_from(marks_.unindexed);
  const auto last = store_.last_until(HistoryPlace::end_of(~std::uint64_t{0}));
  unindexed_bytes_ = first && last ? last->end - first->begin : 0;
}

void HistoryIndexer::follow(HistoryPlace place, std::string_view block) {
  if (lineage_.follow(place.index, block)) is_saved_ = false;
  marks_.unfollowed = place.next();
  unindexed_bytes_ += block.size();
  new_bytes_ += block.size();
  unsaved_bytes_ += block.size();
}

void HistoryIndexer::forget(std::uint64_t oldest, const std::optional<StoredBlock>& first) {
  if (lineage_.forget(oldest)) is_saved_ = false;
  // Once the history has been empty, its bytes are counted from zero again.
  const bool is_all_gone = !first || marks_.unindexed <= first->place;
  state_.exec("DELETE FROM history_keys WHERE slot < " +
              std::to_string(is_all_gone ? std::numeric_limits<std::int64_t>::max()
                                         : first_slot_of_run(first->begin)));
}

void HistoryIndexer::save() {
  if (std::exchange(is_saved_, true) && unsaved_bytes_ < kMostUnindexedBytes) return;
  unsaved_bytes_ = 0;
  const std::string lineage = lineage_.encode();
  RawStatement update(state_.getHandle(),
                      "UPDATE history_derived SET lineage = ?, unfollowed = ?, unindexed = ?");
  update.bind(1, BlobView{lineage});
  update.bind(2, place_number(marks_.unfollowed));
  update.bind(3, place_number(marks_.unindexed));
  update.run();
}

bool HistoryIndexer::is_behind() const {
  return unindexed_bytes_ >= kMostUnindexedBytes;
}

void HistoryIndexer::index_keys(std::uint64_t more_bytes) {
  const std::uint64_t most_bytes = std::exchange(new_bytes_, 0) + more_bytes;
  unindexed_bytes_ = 0;
  const std::optional<StoredBlock> first = store_.first_from(marks_.unindexed);
  if (!first) return;
  std::uint64_t begin = first->begin;
  std::int64_t run = first_slot_of_run(begin);
  KeySlots slots;
  for_each_block_from(first->place, [&](const HistoryBlock& block) {
    if (first_slot_of_run(begin) != run)
      append(std::exchange(run, first_slot_of_run(begin)), std::exchange(slots, {}));
    slots.add(block);
    begin += block.bytes.size();
    marks_.unindexed = block.place.next();
    return begin - first->begin < most_bytes;
  });
  append(run, slots);
  count_unindexed();
  is_saved_ = false;
}

void HistoryIndexer::append(std::int64_t first_slot, const KeySlots& slots) {
  RawStatement upsert(state_.getHandle(),
                      "INSERT INTO history_keys VALUES (?, ?) ON CONFLICT DO UPDATE SET "
                      "entries = CAST(entries || excluded.entries AS BLOB)");
  for (std::uint32_t slot = 0; slot < kSlotsInKeyRun; ++slot) {
    if (slots.entries(slot).empty()) continue;
    upsert.bind(1, first_slot + slot);
    upsert.bind(2, BlobView{slots.entries(slot)});
    upsert.run();
  }
}

}  // namespace quorate::pages
