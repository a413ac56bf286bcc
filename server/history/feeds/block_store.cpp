#include "server/history/feeds/block_store.hpp"

#include <algorithm>

namespace quorate {
namespace {

// A subscriber that keeps up has taken a block by then.
constexpr std::chrono::seconds kKeptTime{2};

}  // namespace

BlockRun BlockStore::find(DatabaseId database, HistoryPlace from, HistoryPlace end) {
  BlockRun found{.begin = from, .end = from};
  const std::lock_guard lock(mutex_);
  for (auto run = runs_.upper_bound({database, from}); run != runs_.end() && found.end < end;
       ++run) {
    if (run->first.first != database || found.end < run->second.begin) break;
    for (const auto& block : run->second.blocks) {
      const HistoryBlock& stored = block->stored();
      if (stored.place < found.end || stored.place >= end) continue;
      if (found.bytes + found.blocks.size() * sizeof(DecodedBlock) >= kRunBytes) return found;
      found.blocks.push_back(block);
      found.bytes += stored.bytes.size();
      found.end = block->next_place();
    }
    found.end = std::min(run->second.end, end);
  }
  return found;
}

BlockRun BlockStore::keep(DatabaseId database, HistoryPlace from, HistoryPage& page) {
  BlockRun run{.begin = std::max(from, HistoryPlace::after(page.oldest)),
               .end = HistoryPlace::after(page.through)};
  for (HistoryBlock& block : std::exchange(page.blocks, {}))
    run.blocks.push_back(std::make_shared<const DecodedBlock>(std::move(block), memory_));
  if (page.has_more) run.end = run.blocks.back()->next_place();
  const RunEnd key(database, run.end);
  std::unique_lock lock(mutex_);
  // Runs within it would hide it from find().
  runs_.erase(runs_.upper_bound({database, std::min(run.begin, run.end)}), runs_.upper_bound(key));
  runs_.emplace(key, run);
  ages_.emplace_back(std::chrono::steady_clock::now() + kKeptTime, key);
  lock.unlock();
  drop_old();
  return run;
}

// Half of the memory stays free for the next run and its JSON. The last two stay, whatever their
// size: one of a tail must not push out one that subscribers still load, nor the other way round.
void BlockStore::drop_old() {
  const Deadline now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  for (; !ages_.empty(); ages_.pop_front()) {
    const bool is_full = memory_.used() > memory_.limit() / 2 && ages_.size() > 2;
    if (!is_full && now < ages_.front().first) break;
    runs_.erase(ages_.front().second);
  }
}

}  // namespace quorate
