// Keeps the blocks that subscribers share, for all databases of a process: those that a tail or a
// subscriber has read in the last two seconds, while they fit. Thread-safe.
#pragma once

#include <deque>
#include <map>
#include <utility>

#include "protocol/databases/database_id.hpp"
#include "server/history/feeds/decoded_block.hpp"

namespace quorate {

// A run that is found or loaded ends with the block that reaches this size.
inline constexpr std::size_t kRunBytes = 48UL * 1024;

// Has every block from `begin` up to, but not including, `end`.
struct BlockRun {
  HistoryPlace begin;
  HistoryPlace end;
  std::vector<std::shared_ptr<const DecodedBlock>> blocks = {};
  std::size_t bytes = 0;
};

class BlockStore {
 public:
  explicit BlockStore(std::size_t memory_bytes) : memory_(memory_bytes) {}

  // Returns the next few blocks before `end` that are kept. The run may end where it begins.
  BlockRun find(DatabaseId database, HistoryPlace from, HistoryPlace end);
  // Takes the blocks out of a page that was read from this place.
  BlockRun keep(DatabaseId database, HistoryPlace from, HistoryPage& page);
  void drop_old();
  std::size_t bytes() const { return memory_.used(); }

 private:
  using RunEnd = std::pair<DatabaseId, HistoryPlace>;

  SubscriberMemory memory_;
  std::mutex mutex_;
  // Guarded by mutex_. The runs by their ends, and when each is dropped.
  std::map<RunEnd, BlockRun> runs_;
  std::deque<std::pair<Deadline, RunEnd>> ages_;
};

}  // namespace quorate
