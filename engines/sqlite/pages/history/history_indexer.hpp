// Keeps what a node derives from its blocks of history: the lineage of tables, and the index by
// key. Neither is in a snapshot or a digest, so a release without them can share a cluster, and can
// even use the same file in between.
//
// Threads: the database's. Everything here throws SQLite::Exception, and must run in a write
// transaction; if that is rolled back, the indexer must be destroyed.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "engines/sqlite/pages/history/history_keys.hpp"
#include "engines/sqlite/pages/history/history_store.hpp"

namespace quorate::pages {

class HistoryIndexer {
 public:
  // Brings the lineage up to the blocks that are stored. The history's tables must exist, and both
  // arguments must outlive the indexer.
  HistoryIndexer(SQLite::Database& state, HistoryStore& store);

  // Must follow each block that is stored.
  void follow(HistoryPlace place, std::string_view block);
  // Must be called before the transaction commits. It stores the lineage.
  void save();
  // Whether enough blocks wait for index_keys(). Needs no transaction.
  bool is_behind() const;
  // Indexes the oldest blocks that wait: as many bytes as have been stored since the last call, and
  // this many more.
  void index_keys(std::uint64_t more_bytes);
  // The history has expired through `oldest`. `first` is the block that it begins with now.
  void forget(std::uint64_t oldest, const std::optional<StoredBlock>& first);

 private:
  // Passes on the blocks from this place on, until `visit` returns false.
  template <typename Visit>
  void for_each_block_from(HistoryPlace place, const Visit& visit);
  void count_unindexed();
  void append(std::int64_t first_slot, const KeySlots& slots);

  SQLite::Database& state_;
  HistoryStore& store_;
  TableLineage lineage_;
  HistoryMarks marks_;
  // Of the blocks that are not in the index.
  std::uint64_t unindexed_bytes_ = 0;
  // Of the blocks since the last index_keys(), and since the marks were stored.
  std::uint64_t new_bytes_ = 0;
  std::uint64_t unsaved_bytes_ = 0;
  bool is_saved_ = true;
};

}  // namespace quorate::pages
