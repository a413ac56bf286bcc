// Writes the history of rows into a state database, and removes what has expired. What it keeps
// follows from the log alone, so it is the same on every node.
//
// Threads: the database's. Everything here throws SQLite::Exception. Members that write must run in
// a write transaction; if that is rolled back, the keeper must be destroyed.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "engines/sqlite/pages/history/history_indexer.hpp"
#include "engines/sqlite/pages/history/history_store.hpp"

namespace quorate::pages {

class HistoryKeeper {
 public:
  // The database must outlive the keeper.
  explicit HistoryKeeper(SQLite::Database& state);

  HistoryStore& store() { return store_; }
  const HistorySettings& settings() const { return head_.settings; }
  // Whether end_entry() has something to remove. Cheap.
  bool has_expired(std::int64_t now_us) const;
  // Whether that has been so for a while by this machine's clock, because nothing is written.
  bool is_overdue() const;

  // The last entry that has expired.
  std::uint64_t oldest() const { return head_.oldest; }
  bool is_empty() const { return !first_; }
  // The entry of the latest block; 0 if there is none.
  std::uint64_t newest() const { return last_ ? last_->place.index : 0; }

  // Must end each write transaction. It also derives the lineage if an earlier release has not.
  void end_writing();

  // Whether index_keys() may have something to do. Cheap.
  bool is_index_behind() const { return first_ && (!indexer_ || indexer_->is_behind()); }
  // See HistoryIndexer::index_keys().
  void index_keys(std::uint64_t more_bytes);

  // Stores what one part of an entry carries: see append_item().
  void add(std::string_view items, std::uint64_t index, std::int64_t now_us);
  // Must follow the last part.
  void end_entry(std::int64_t now_us);

  // Notes that the database has been replaced at this index.
  void add_restore(std::uint64_t index, std::int64_t now_us);

  // Stores what HistoryStore::for_each_record() has passed on.
  void load(std::string_view record);

 private:
  void create_tables();
  void store_head();
  void store_note(std::string_view key, std::optional<std::string_view> value);
  void store_block(HistoryPlace place, std::int64_t time_us, bool is_last, std::string_view bytes);
  void append_block(std::uint64_t index, std::int64_t now_us, std::string_view bytes);
  void store_pending(bool is_last);
  bool is_expired(const StoredBlock& block, std::int64_t now_us, bool has_slack) const;
  void remove_expired(std::int64_t now_us);

  SQLite::Database& state_;
  HistoryStore store_;
  // Both are set by create_tables().
  std::optional<RawStatement> insert_;
  std::optional<HistoryIndexer> indexer_;
  HistoryHead head_;
  // Nullopt if there are no blocks.
  std::optional<StoredBlock> first_;
  std::optional<StoredBlock> last_;
  // Waits until it is known whether it is the last one of its entry.
  std::optional<HistoryBlock> pending_;
  std::uint64_t added_bytes_ = 0;
};

}  // namespace quorate::pages
