// What the tail of the history has found, for the subscribers of one database: for each
// subscriber the first entry that concerns it. A subscriber has no queue, only a place
// in the history. One that falls behind the cache reads the stored history by itself.
//
// Thread-safe. Nothing blocks for longer than it takes to index one page.
#pragma once

#include <chrono>
#include <memory>
#include <mutex>
#include <optional>
#include <unordered_set>
#include <vector>

#include "server/history/feeds/block_cache.hpp"
#include "server/history/feeds/watch_index.hpp"

namespace quorate {

class WakeSignal;

// A subscriber, as RecentChanges knows it.
struct Watch {
  const Interest interest;
  const std::shared_ptr<WakeSignal> signal;
  // False for a webhook.
  const bool is_client = true;
  // The others are guarded by the mutex of RecentChanges.
  WatchIndex::Listing listing = {};
  // From this place on, nothing concerns it before the entry `marked` or, without one, at all.
  HistoryPlace since = {};
  std::optional<std::uint64_t> marked = {};
  // Spans all blocks since then that have only rows and concern it.
  std::optional<BlockRun> rows = {};
};

// What there is for a subscriber at a place of the history.
struct News {
  // Nothing concerns it before this run. If that has no blocks, it is woken for the next.
  BlockRun run;
  // It has to read the stored history from there instead.
  bool must_read = false;
  // The settings, as of an index at which they were new. Null until the tail has read a page.
  std::shared_ptr<const HistoryPage> head = {};
  // They still hold at this index.
  std::uint64_t through = 0;
};

class RecentChanges {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;

  // The cache must outlive it.
  explicit RecentChanges(BlockCache& cache) : cache_(cache) {}

  // The watch must stay at its address until it is removed. If the tail rests, it continues after
  // `index`; then this returns true.
  bool add(Watch& watch, std::uint64_t index);
  void remove(Watch& watch);
  News look(Watch& watch, HistoryPlace from);
  // Wakes all but webhooks.
  void wake_clients();

  // The others are for the thread of the tail.

  // Returns where the next page begins; nullopt while the tail rests.
  std::optional<HistoryPlace> next_place() const;
  // Takes the page that was read from there. Returns true if it concerns anybody.
  bool publish(HistoryPlace from, HistoryPage page);
  // Lets the tail rest if nobody has subscribed for a while. Returns true if it rests.
  bool tidy(TimePoint now);

 private:
  using Signals = std::vector<std::shared_ptr<WakeSignal>>;

  HistoryPlace skip_rows(const Watch& watch, HistoryPlace from) const;
  void note_head(HistoryPage head);
  void mark_for(const DecodedBlock& block);
  void mark(Watch& watch, std::uint64_t entry);
  Signals take_signals();

  BlockCache& cache_;
  mutable std::mutex mutex_;
  // All that follows is guarded by mutex_.
  std::unordered_set<Watch*> watches_;
  WatchIndex index_;
  std::uint64_t round_ = 0;
  bool is_resting_ = true;
  TimePoint last_watched_;
  // Where the tail continues.
  HistoryPlace end_;
  std::shared_ptr<const HistoryPage> head_;
  // The latest runs of blocks that have only rows, which are the middles of large transactions.
  std::vector<BlockRun> row_runs_;
  // Marked, and not woken yet.
  std::unordered_set<Watch*> unwoken_;
};

}  // namespace quorate
