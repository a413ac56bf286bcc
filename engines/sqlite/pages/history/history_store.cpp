#include "engines/sqlite/pages/history/history_store.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <utility>

#include "base/data/bytes.hpp"
#include "base/util/digest.hpp"
#include "core/history/last_entry_query.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/pages/history/history_keys.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::pages {
namespace {

constexpr unsigned kPartBits = 20;
constexpr std::uint64_t kLastPart = (1U << kPartBits) - 1;
constexpr std::uint64_t kLastIndex = std::numeric_limits<std::int64_t>::max() >> kPartBits;

const std::string kHeads = "SELECT place, time_us, bytes_before, length(block) FROM history ";
const std::string kBlocks = "SELECT place, time_us, is_last, block, checksum FROM history ";
const std::string kForwards = "WHERE place >= ? ORDER BY place";
const std::string kBackwards = "WHERE place <= ? ORDER BY place DESC";

// Resets a statement that has not run to its end, which would keep its read transaction open.
class Stepping {
 public:
  explicit Stepping(RawStatement& statement) : statement_(statement) {}
  ~Stepping() { statement_.reset(); }
  Stepping(const Stepping&) = delete;
  Stepping& operator=(const Stepping&) = delete;

 private:
  RawStatement& statement_;
};

std::int64_t integer_at(const RawStatement& row, int column) {
  return sqlite3_column_int64(row.handle(), column);
}

HistoryBlock block_in(const RawStatement& row) {
  if (block_checksum(row.bytes(3)) != integer_at(row, 4))
    throw_damage("the history of rows in its state database does not match its checksum");
  return {.place = place_of_number(integer_at(row, 0)),
          .is_last = integer_at(row, 2) != 0,
          .time_us = integer_at(row, 1),
          .bytes = std::string(row.bytes(3))};
}

}  // namespace

std::int64_t place_number(HistoryPlace place) {
  return static_cast<std::int64_t>(std::min(place.index, kLastIndex) << kPartBits |
                                   std::min<std::uint64_t>(place.part, kLastPart));
}

HistoryPlace place_of_number(std::int64_t number) {
  const auto bits = static_cast<std::uint64_t>(number);
  return {.index = bits >> kPartBits, .part = static_cast<std::uint32_t>(bits & kLastPart)};
}

std::int64_t block_checksum(std::string_view block) {
  return static_cast<std::int64_t>(digest_of(block).low);
}

std::string record_of(const HistoryBlock& block) {
  Encoder out;
  out.put(static_cast<char>(HistoryRecord::block));
  out.put(place_number(block.place));
  out.put(block.time_us);
  out.put(block.is_last);
  out.put(std::string_view(block.bytes));
  return out.take();
}

std::string record_of_note(std::string_view key, std::string_view value) {
  Encoder out;
  out.put(static_cast<char>(HistoryRecord::note));
  out.put(key);
  out.put(value);
  return out.take();
}

HistoryStore::Statements::Statements(sqlite3* state)
    : head(state, "SELECT settings, oldest_index, oldest_us FROM history_head"),
      forwards(state, kHeads + kForwards),
      backwards(state, kHeads + kBackwards),
      blocks_forwards(state, kBlocks + kForwards),
      blocks_backwards(state, kBlocks + kBackwards) {}

HistoryStore::DerivedStatements::DerivedStatements(sqlite3* state)
    : derived(state, "SELECT lineage, unfollowed, unindexed FROM history_derived"),
      slot(state, "SELECT entries FROM history_keys WHERE slot = ?") {}

bool HistoryStore::has_derived() {
  if (!derived_ && state_.tableExists("history_derived")) derived_.emplace(state_.getHandle());
  return derived_.has_value();
}

HistoryMarks HistoryStore::marks() {
  if (!has_derived()) return {};
  RawStatement& row = derived_->derived;
  const Stepping stepping(row);
  if (!row.step()) throw_damage("the state database has lost the index of the history");
  return {.unfollowed = place_of_number(integer_at(row, 1)),
          .unindexed = place_of_number(integer_at(row, 2))};
}

std::shared_ptr<const TableLineage> HistoryStore::lineage() {
  if (!has_derived()) return nullptr;
  RawStatement& row = derived_->derived;
  const Stepping stepping(row);
  const std::string_view bytes = row.step() ? row.bytes(0) : "";
  if (lineage_ && bytes == lineage_bytes_) return lineage_;
  std::optional<TableLineage> decoded = TableLineage::decode(bytes);
  if (!decoded) throw_damage("the state database has a damaged lineage of tables");
  lineage_ = std::make_shared<const TableLineage>(std::move(*decoded));
  lineage_bytes_ = bytes;
  return lineage_;
}

bool HistoryStore::is_used() {
  if (!statements_ && state_.tableExists("history_head")) statements_.emplace(state_.getHandle());
  return statements_.has_value();
}

HistoryHead HistoryStore::head() {
  if (!is_used()) return {};
  RawStatement& row = statements_->head;
  const Stepping stepping(row);
  auto settings = row.step() ? decode_history_settings(row.bytes(0)) : std::nullopt;
  if (!settings) throw_damage("the state database has damaged settings for the history");
  return {.settings = std::move(*settings),
          .oldest = static_cast<std::uint64_t>(integer_at(row, 1)),
          .oldest_us = integer_at(row, 2)};
}

std::optional<std::string> HistoryStore::note(std::string_view key) {
  if (!is_used()) return std::nullopt;
  RawStatement row(state_.getHandle(), "SELECT value FROM history_notes WHERE key = ?");
  row.bind(1, key);
  return row.step() ? std::optional<std::string>(row.bytes(0)) : std::nullopt;
}

std::optional<StoredBlock> HistoryStore::nearest(RawStatement Statements::* statement,
                                                 HistoryPlace place) {
  if (!is_used()) return std::nullopt;
  RawStatement& row = (*statements_).*statement;
  const Stepping stepping(row);
  row.bind(1, place_number(place));
  if (!row.step()) return std::nullopt;
  const auto begin = static_cast<std::uint64_t>(integer_at(row, 2));
  return StoredBlock{.place = place_of_number(integer_at(row, 0)),
                     .time_us = integer_at(row, 1),
                     .begin = begin,
                     .end = begin + static_cast<std::uint64_t>(integer_at(row, 3))};
}

std::optional<StoredBlock> HistoryStore::first_from(HistoryPlace place) {
  return nearest(&Statements::forwards, place);
}

std::optional<StoredBlock> HistoryStore::last_until(HistoryPlace place) {
  return nearest(&Statements::backwards, place);
}

HistoryPage HistoryStore::read(const HistoryQuery& query, std::uint64_t through) {
  const HistoryHead stored = head();
  HistoryPage page{.settings = stored.settings, .oldest = stored.oldest, .through = through};
  if (query.time_us) page.index_at_time = index_at(*query.time_us, stored, through);
  if (!statements_) return page;
  page.settings.lineage = lineage();
  const auto first = first_from({});
  const auto last = last_until(HistoryPlace::end_of(through));
  if (first && last) page.stored_bytes = last->end - first->begin;
  if (query.max_bytes != 0 && query.row && query.is_backwards && derived_) {
    read_blocks_of_row(query, *query.row, page);
  } else if (query.max_bytes != 0) {
    read_blocks(query, page);
  } else if (is_last_entry_query(query)) {
    const auto found = last_until(std::min(query.from, HistoryPlace::end_of(through)));
    page.blocks.push_back({.place = {.index = found ? found->place.index : stored.oldest},
                           .time_us = found ? found->time_us : stored.oldest_us,
                           .bytes = {}});
  }
  if (!query.wants_notes) return page;
  RawStatement notes(state_.getHandle(), "SELECT key, value FROM history_notes");
  while (notes.step()) page.notes.emplace(notes.bytes(0), notes.bytes(1));
  return page;
}

void HistoryStore::read_blocks(const HistoryQuery& query, HistoryPage& page) {
  RawStatement& rows =
      query.is_backwards ? statements_->blocks_backwards : statements_->blocks_forwards;
  const Stepping stepping(rows);
  const HistoryPlace end = HistoryPlace::end_of(page.through);
  rows.bind(1, place_number(query.is_backwards ? std::min(query.from, end) : query.from));
  for (std::size_t bytes = 0; rows.step() && place_of_number(integer_at(rows, 0)) <= end;) {
    page.has_more = bytes >= query.max_bytes;
    if (page.has_more) return;
    bytes += sizeof(HistoryBlock) + page.blocks.emplace_back(block_in(rows)).bytes.size();
  }
}

void HistoryStore::read_blocks_of_row(const HistoryQuery& query, const HistoryRowKey& row,
                                      HistoryPage& page) {
  std::vector<std::uint32_t> hashes;
  for (const std::string& name : page.settings.lineage->names_of(row.table))
    hashes.push_back(hash_of_key(name, row.key));
  std::size_t bytes = 0;
  const auto take = [&](HistoryBlock block) {
    bytes += sizeof(HistoryBlock) + page.blocks.emplace_back(std::move(block)).bytes.size();
    page.has_more = bytes >= query.max_bytes;
  };
  const HistoryPlace unindexed = marks().unindexed;
  const HistoryPlace from = std::min(query.from, HistoryPlace::end_of(page.through));
  const auto first = first_from({});
  const auto last = last_until(from);
  if (!first || !last) return;
  RawStatement& blocks = statements_->blocks_backwards;
  const Stepping stepping(blocks);
  blocks.bind(1, place_number(from));
  while (!page.has_more && blocks.step() && place_of_number(integer_at(blocks, 0)) >= unindexed) {
    HistoryBlock block = block_in(blocks);
    const std::vector<std::uint32_t> found = key_hashes_in(block.bytes);
    const std::size_t with_block = bytes + sizeof(HistoryBlock) + block.bytes.size();
    // The block that fills the page is passed on in any case, because the next page begins there.
    if (with_block >= query.max_bytes || std::ranges::find_first_of(found, hashes) != found.end())
      take(std::move(block));
    bytes = with_block;
  }
  for (std::int64_t run = first_slot_of_run(last->begin);
       !page.has_more && run >= first_slot_of_run(first->begin); run -= kSlotsInKeyRun) {
    for (const HistoryPlace place : find_in_run(run, hashes)) {
      if (page.has_more || place > from || place < first->place) continue;
      blocks.reset();
      blocks.bind(1, place_number(place));
      if (blocks.step()) take(block_in(blocks));
    }
  }
}

std::vector<HistoryPlace> HistoryStore::find_in_run(std::int64_t run,
                                                    const std::vector<std::uint32_t>& hashes) {
  std::vector<HistoryPlace> places;
  for (const std::uint32_t hash : hashes) {
    RawStatement& slot = derived_->slot;
    const Stepping stepping(slot);
    slot.bind(1, run + hash % kSlotsInKeyRun);
    if (slot.step() && !find_in_slot(slot.bytes(0), hash, places))
      throw_damage("the state database has a damaged index of the history");
  }
  std::ranges::sort(places, std::greater());
  places.erase(std::ranges::unique(places).begin(), places.end());
  return places;
}

// Finds the index before the first entry that is later than this time, by bisection.
std::uint64_t HistoryStore::index_at(std::int64_t time_us, const HistoryHead& head,
                                     std::uint64_t through) {
  if (time_us < head.oldest_us) return 0;
  std::uint64_t low = 0;
  for (std::uint64_t high = through; low < high;) {
    const std::uint64_t middle = low + (high - low + 1) / 2;
    const auto block = last_until(HistoryPlace::end_of(middle));
    if (block && block->time_us > time_us) {
      high = middle - 1;
    } else {
      low = middle;
    }
  }
  return low;
}

void HistoryStore::for_each_record(const HistorySink& take) {
  if (!is_used()) return;
  const HistoryHead stored = head();
  Encoder first;
  first.put(static_cast<char>(HistoryRecord::head));
  first.put(std::string_view(encode(stored.settings)));
  first.put(stored.oldest);
  first.put(stored.oldest_us);
  take(first.take());
  RawStatement notes(state_.getHandle(), "SELECT key, value FROM history_notes ORDER BY key");
  while (notes.step()) take(record_of_note(notes.bytes(0), notes.bytes(1)));
  RawStatement blocks(state_.getHandle(), kBlocks + "ORDER BY place");
  while (blocks.step()) take(record_of(block_in(blocks)));
}

}  // namespace quorate::pages
