// The blocks that subscribers share: those that the tail or a subscriber has read in the last two
// seconds, while they fit. Thread-safe.
#pragma once

#include <deque>
#include <future>
#include <map>

#include "core/coordinator/database.hpp"
#include "server/history/feeds/decoded_block.hpp"

namespace quorate {

// Has every block from `begin` up to, but not including, `end`.
struct BlockRun {
  HistoryPlace begin;
  HistoryPlace end;
  std::vector<std::shared_ptr<const DecodedBlock>> blocks = {};
  std::size_t bytes = 0;
};

class BlockCache {
 public:
  // The database must outlive it.
  BlockCache(Database& database, std::size_t memory_bytes)
      : database_(database), memory_(memory_bytes) {}

  // Returns the next few blocks before `end` that are kept. The run may end where it begins.
  BlockRun find(HistoryPlace from, HistoryPlace end);
  // The same, but loads a page if none are kept and they have not expired. A node has applied the
  // entry `through`. Blocks, and loads one page at a time. Errors: those of Database::query().
  Result<BlockRun> read(HistoryPlace from, std::uint64_t through);
  // Reads a page on a node of this process, once that has applied `min_index`.
  std::future<Result<HistoryPage>> ask(const HistoryQuery& query, std::uint64_t min_index);
  // Takes the blocks out of a page that was read from this place.
  BlockRun keep(HistoryPlace from, HistoryPage& page);
  void drop_old();
  std::size_t bytes() const { return memory_.used(); }

 private:
  Database& database_;
  SubscriberMemory memory_;
  std::mutex loading_;
  std::mutex mutex_;
  // Guarded by mutex_. The runs by their ends, and when each is dropped.
  std::map<HistoryPlace, BlockRun> runs_;
  std::deque<std::pair<Deadline, HistoryPlace>> ages_;
};

}  // namespace quorate
