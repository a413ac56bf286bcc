#include "server/history/feeds/block_cache.hpp"

#include "server/api/handler_tools.hpp"

namespace quorate {
namespace {

// A run that is found or loaded ends with the block that reaches this size.
constexpr std::size_t kRunBytes = 48UL * 1024;
// A subscriber that keeps up has taken a block by then.
constexpr std::chrono::seconds kKeptTime{2};
// How long a read waits for its entry, and how long for a disk that may hang.
constexpr std::chrono::seconds kEntryWait{1};
constexpr std::chrono::seconds kLoadPatience{10};

}  // namespace

BlockRun BlockCache::find(HistoryPlace from, HistoryPlace end) {
  BlockRun found{.begin = from, .end = from};
  const std::lock_guard lock(mutex_);
  for (auto run = runs_.upper_bound(from); run != runs_.end() && found.end < end; ++run) {
    if (found.end < run->second.begin) break;
    for (const auto& block : run->second.blocks) {
      const HistoryBlock& stored = block->stored();
      if (stored.place < found.end || stored.place >= end) continue;
      if (found.bytes + found.blocks.size() * sizeof(DecodedBlock) >= kRunBytes) return found;
      found.blocks.push_back(block);
      found.bytes += stored.bytes.size();
      found.end = block->next_place();
    }
    found.end = std::min(run->first, end);
  }
  return found;
}

Result<BlockRun> BlockCache::read(HistoryPlace from, std::uint64_t through) {
  const HistoryPlace end = HistoryPlace::after(through);
  if (BlockRun run = find(from, end); run.end != from) return run;
  const std::lock_guard lock(loading_);
  if (BlockRun run = find(from, end); run.end != from) return run;
  auto asked = ask({.from = from, .max_bytes = kRunBytes}, through);
  if (asked.wait_for(kLoadPatience) != std::future_status::ready)
    return fail(ErrorCode::node_unavailable, "The history cannot be read in time. Retry.");
  Result<HistoryPage> page = asked.get();
  if (!page) return fail(page);
  keep(from, *page);
  return find(from, end);
}

std::future<Result<HistoryPage>> BlockCache::ask(const HistoryQuery& query,
                                                 std::uint64_t min_index) {
  std::promise<Result<HistoryPage>> promise;
  auto page = promise.get_future();
  database_.query(to_query(query),
                  {.consistency = ReadConsistency::local,
                   .min_index = min_index,
                   .deadline = deadline_after(kEntryWait)},
                  [promise = std::move(promise)](Result<QueryResponse> got) mutable {
                    promise.set_value(got ? history_page_in(std::move(got->result)) : fail(got));
                  });
  return page;
}

BlockRun BlockCache::keep(HistoryPlace from, HistoryPage& page) {
  BlockRun run{.begin = std::max(from, HistoryPlace::after(page.oldest)),
               .end = HistoryPlace::after(page.through)};
  for (HistoryBlock& block : std::exchange(page.blocks, {}))
    run.blocks.push_back(std::make_shared<const DecodedBlock>(std::move(block), memory_));
  if (page.has_more) run.end = run.blocks.back()->next_place();
  std::unique_lock lock(mutex_);
  // Runs within it would hide it from find().
  runs_.erase(runs_.upper_bound(std::min(run.begin, run.end)), runs_.upper_bound(run.end));
  runs_.emplace(run.end, run);
  ages_.emplace_back(deadline_after(kKeptTime), run.end);
  lock.unlock();
  drop_old();
  return run;
}

// Half of the memory stays free for the next run and its JSON. The last two stay, whatever their
// size: one of the tail must not push out one that subscribers still load, nor the other way round.
void BlockCache::drop_old() {
  const Deadline now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  for (; !ages_.empty(); ages_.pop_front()) {
    const bool is_full = memory_.used() > memory_.limit() / 2 && ages_.size() > 2;
    if (!is_full && now < ages_.front().first) break;
    runs_.erase(ages_.front().second);
  }
}

}  // namespace quorate
