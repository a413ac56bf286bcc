#include "engines/sqlite/pages/history/history_keeper.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/history/history_block.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/pages/history/history_items.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::pages {
namespace {

// The SQL comments are for people who look at the schema.
constexpr const char* kCreateHistory = R"(
CREATE TABLE history_head (       -- there is one row
  settings BLOB NOT NULL,
  oldest_index INTEGER NOT NULL,  -- the last entry that has expired
  oldest_us INTEGER NOT NULL
);
CREATE TABLE history (
  place INTEGER PRIMARY KEY,      -- the entry's index << 20 | the number of the block
  time_us INTEGER NOT NULL,
  bytes_before INTEGER NOT NULL,  -- the sum of the sizes of earlier blocks
  is_last INTEGER NOT NULL,       -- of its entry
  checksum INTEGER NOT NULL,      -- of the block
  block BLOB NOT NULL
);
CREATE TABLE history_notes (key TEXT PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID;
INSERT INTO history_head VALUES (x'', 0, 0))";

constexpr std::int64_t kSecondUs = 1'000'000;
// Removing begins when the oldest block is this much beyond its limit, so that it is not done for
// every entry: a share of the size, or a time.
constexpr std::uint64_t kSlackShare = 64;
constexpr std::uint64_t kMostSlackBytes = 256UL * 1024;
constexpr std::int64_t kSlackUs = kSecondUs;
constexpr std::chrono::seconds kOverdueTime{5};
// An entry removes no more than this beyond twice its own size, so that it does not hold up others.
constexpr std::uint64_t kRemovedBytes = 1024UL * 1024;

[[noreturn]] void throw_malformed_history() {
  throw_damage("the history of rows is malformed");
}

HistorySettings settings_in(std::string_view bytes) {
  std::optional<HistorySettings> settings = decode_history_settings(bytes);
  if (!settings) throw_malformed_history();
  return std::move(*settings);
}

}  // namespace

HistoryKeeper::HistoryKeeper(SQLite::Database& state)
    : state_(state),
      store_(state),
      head_(store_.head()),
      first_(store_.first_from({})),
      last_(store_.last_until(HistoryPlace::end_of(~std::uint64_t{0}))) {}

void HistoryKeeper::create_tables() {
  if (insert_) return;
  if (!store_.is_used()) {
    state_.exec(kCreateHistory);
    store_head();
  }
  // Rows that have expired may be what somebody wanted gone.
  state_.exec("PRAGMA secure_delete = ON");
  insert_.emplace(state_.getHandle(), "INSERT INTO history VALUES (?, ?, ?, ?, ?, ?)");
  indexer_.emplace(state_, store_);
}

void HistoryKeeper::end_writing() {
  if (first_) create_tables();
  if (indexer_) indexer_->save();
}

void HistoryKeeper::index_keys(std::uint64_t more_bytes) {
  create_tables();
  if (indexer_ && indexer_->is_behind()) indexer_->index_keys(more_bytes);
}

void HistoryKeeper::store_head() {
  const std::string settings = encode(head_.settings);
  RawStatement update(state_.getHandle(),
                      "UPDATE history_head SET settings = ?, oldest_index = ?, oldest_us = ?");
  update.bind(1, BlobView{settings});
  update.bind(2, static_cast<std::int64_t>(head_.oldest));
  update.bind(3, head_.oldest_us);
  update.run();
}

void HistoryKeeper::store_note(std::string_view key, std::optional<std::string_view> value) {
  RawStatement change(state_.getHandle(), value ? "REPLACE INTO history_notes VALUES (?, ?)"
                                                : "DELETE FROM history_notes WHERE key = ?");
  change.bind(1, key);
  if (value) change.bind(2, BlobView{*value});
  change.run();
}

void HistoryKeeper::store_block(HistoryPlace place, std::int64_t time_us, bool is_last,
                                std::string_view bytes) {
  const std::uint64_t begin = last_ ? last_->end : 0;
  insert_->bind(1, place_number(place));
  insert_->bind(2, time_us);
  insert_->bind(3, static_cast<std::int64_t>(begin));
  insert_->bind(4, std::int64_t{is_last ? 1 : 0});
  insert_->bind(5, block_checksum(bytes));
  insert_->bind(6, BlobView{bytes});
  insert_->run();
  indexer_->follow(place, bytes);
  last_ = {.place = place, .time_us = time_us, .begin = begin, .end = begin + bytes.size()};
  if (!first_) first_ = last_;
  added_bytes_ += bytes.size();
}

void HistoryKeeper::store_pending(bool is_last) {
  if (const auto block = std::exchange(pending_, std::nullopt))
    store_block(block->place, block->time_us, is_last, block->bytes);
}

void HistoryKeeper::append_block(std::uint64_t index, std::int64_t now_us, std::string_view bytes) {
  store_pending(false);
  const HistoryPlace first{.index = index};
  pending_ = {.place = last_ ? std::max(first, last_->place.next()) : first,
              .time_us = now_us,
              .bytes = std::string(bytes)};
}

void HistoryKeeper::add(std::string_view items, std::uint64_t index, std::int64_t now_us) {
  create_tables();
  bool has_new_head = false;
  for (Decoder in(items); !in.at_end();) {
    const auto kind = static_cast<HistoryItem>(in.get<char>());
    const std::string_view bytes = in.get_view();
    if (in.failed()) throw_malformed_history();
    if (kind == HistoryItem::block) {
      append_block(index, now_us, bytes);
    } else if (kind == HistoryItem::settings) {
      head_.settings = head_.settings.changed_to(settings_in(bytes), index);
      has_new_head = true;
      // An empty block dates the change, so that an earlier time leads to an earlier index.
      append_block(index, now_us, {});
    } else if (kind == HistoryItem::gone) {
      head_.settings.gone[std::string(bytes)] = index;
      has_new_head = true;
    } else if (kind == HistoryItem::note) {
      Decoder note(bytes);
      const std::string_view key = note.get_view();
      store_note(key, note.get_view());
    } else if (kind == HistoryItem::removed_note) {
      store_note(bytes, std::nullopt);
    } else if (kind != HistoryItem::tick) {
      throw_malformed_history();
    }
  }
  if (has_new_head) store_head();
}

void HistoryKeeper::add_restore(std::uint64_t index, std::int64_t now_us) {
  create_tables();
  HistoryBlockWriter block;
  block.restore();
  append_block(index, now_us, block.take());
  store_pending(true);
}

// The latest entry stays whatever its size, so that subscribers can still get it.
bool HistoryKeeper::is_expired(const StoredBlock& block, std::int64_t now_us,
                               bool has_slack) const {
  const HistorySettings& keep = head_.settings;
  const std::uint64_t slack = std::min(keep.keep_bytes / kSlackShare, kMostSlackBytes);
  const bool is_too_large = last_ && block.place.index != last_->place.index &&
                            last_->end - block.begin > keep.keep_bytes + (has_slack ? slack : 0);
  return is_too_large ||
         now_us - block.time_us > keep.keep_seconds * kSecondUs + (has_slack ? kSlackUs : 0);
}

bool HistoryKeeper::has_expired(std::int64_t now_us) const {
  return first_ && is_expired(*first_, now_us, true);
}

bool HistoryKeeper::is_overdue() const {
  if (!first_) return false;
  const auto then = std::chrono::system_clock::now().time_since_epoch() - kOverdueTime;
  return has_expired(std::chrono::duration_cast<std::chrono::microseconds>(then).count());
}

void HistoryKeeper::end_entry(std::int64_t now_us) {
  store_pending(true);
  if (has_expired(now_us)) remove_expired(now_us);
  added_bytes_ = 0;
}

void HistoryKeeper::remove_expired(std::int64_t now_us) {
  create_tables();
  const std::uint64_t end = (first_ ? first_->begin : 0) + 2 * added_bytes_ + kRemovedBytes;
  while (first_ && first_->begin < end && is_expired(*first_, now_us, false)) {
    head_.oldest = first_->place.index;
    head_.oldest_us = first_->time_us;
    first_ = store_.first_from(HistoryPlace::after(head_.oldest));
  }
  if (!first_) last_.reset();
  std::erase_if(head_.settings.gone, [this](auto& name) { return name.second <= head_.oldest; });
  state_.exec("DELETE FROM history WHERE place < " +
              std::to_string(place_number(HistoryPlace::after(head_.oldest))));
  indexer_->forget(head_.oldest, first_);
  store_head();
}

void HistoryKeeper::load(std::string_view record) {
  create_tables();
  Decoder in(record);
  const auto kind = static_cast<HistoryRecord>(in.get<char>());
  if (kind == HistoryRecord::head) {
    head_ = {.settings = settings_in(in.get_view()),
             .oldest = in.get<std::uint64_t>(),
             .oldest_us = in.get<std::int64_t>()};
    store_head();
  } else if (kind == HistoryRecord::note) {
    const std::string_view key = in.get_view();
    store_note(key, in.get_view());
  } else {
    const HistoryPlace place = place_of_number(in.get<std::int64_t>());
    const auto time_us = in.get<std::int64_t>();
    const bool is_last = in.get_bool();
    store_block(place, time_us, is_last, in.get_view());
  }
  if (in.failed()) throw_malformed_history();
  added_bytes_ = 0;
}

}  // namespace quorate::pages
