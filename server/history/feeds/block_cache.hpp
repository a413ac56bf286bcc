// Reads the blocks of one database through the BlockStore of the process. Thread-safe.
#pragma once

#include "core/coordinator/database.hpp"
#include "server/history/feeds/block_store.hpp"

namespace quorate {

class BlockCache {
 public:
  // The store and the database must outlive it.
  BlockCache(BlockStore& store, Database& database, DatabaseId id)
      : store_(store), database_(database), id_(id) {}

  // For these two, see BlockStore.
  BlockRun find(HistoryPlace from, HistoryPlace end) { return store_.find(id_, from, end); }
  BlockRun keep(HistoryPlace from, HistoryPage& page) { return store_.keep(id_, from, page); }
  // Like find(), but loads a page if none are kept and they have not expired. A node has applied
  // the entry `through`. Blocks, and loads one page at a time. Errors: those of Database::query().
  Result<BlockRun> read(HistoryPlace from, std::uint64_t through);
  // Reads a page on a node of this process, once that has applied `min_index`.
  void ask(const HistoryQuery& query, std::uint64_t min_index,
           Database::Callback<HistoryPage> done);

 private:
  BlockStore& store_;
  Database& database_;
  const DatabaseId id_;
  std::mutex loading_;
};

}  // namespace quorate
