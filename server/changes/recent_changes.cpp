#include "server/changes/recent_changes.hpp"

#include <algorithm>
#include <utility>

#include "server/changes/wake_signal.hpp"

namespace quorate {
namespace {

// A subscriber that keeps up has taken a block by then.
constexpr std::chrono::seconds kKeptTime{2};
// Clients that poll are back within this time.
constexpr std::chrono::seconds kRestAfter{2};
// The blocks of one News end with the one that reaches this size.
constexpr std::size_t kNewsBytes = 32UL * 1024;

}  // namespace

bool RecentChanges::add(Watch& watch, std::uint64_t index) {
  const std::lock_guard lock(mutex_);
  const bool begins = std::exchange(is_resting_, false);
  if (begins) begin_ = end_ = HistoryPlace::after(index);
  watch.since = end_;
  watch.listing = index_.add(&watch, watch.interest);
  watches_.insert(&watch);
  return begins;
}

void RecentChanges::remove(Watch& watch) {
  const std::lock_guard lock(mutex_);
  index_.remove(&watch, watch.interest, watch.listing);
  watches_.erase(&watch);
  last_watched_ = std::chrono::steady_clock::now();
}

News RecentChanges::look(Watch& watch, HistoryPlace from) {
  const std::lock_guard lock(mutex_);
  // Only whole entries are skipped, because positions count the events within one.
  const bool may_skip = from.part == 0 && from >= watch.since;
  if (may_skip) from.index = std::max(from.index, watch.marked.value_or(end_.index));
  News news{.from = from, .next = from, .head = head_};
  if (may_skip && !watch.marked) return news;
  // An entry is stored as a whole, even if the tail has read only a part of it.
  news.must_read = from < begin_ || (from >= end_ && from.part != 0);
  if (news.must_read) return news;
  const auto place_of = [](const Kept& kept) { return kept.block->stored().place; };
  auto kept = std::ranges::lower_bound(kept_, from, {}, place_of);
  for (std::size_t bytes = 0; kept != kept_.end() && bytes < kNewsBytes; ++kept) {
    bytes += sizeof(DecodedBlock) + kept->block->stored().bytes.size();
    news.blocks.push_back(kept->block);
  }
  news.next = kept == kept_.end() ? std::max(from, end_) : place_of(*kept);
  if (news.blocks.empty()) news.from = news.next;
  if (kept != kept_.end()) return news;
  watch.since = end_;
  watch.marked.reset();
  return news;
}

std::size_t RecentChanges::watches() const {
  const std::lock_guard lock(mutex_);
  return watches_.size();
}

void RecentChanges::wake_all() {
  std::vector<std::shared_ptr<WakeSignal>> signals;
  {
    const std::lock_guard lock(mutex_);
    for (const Watch* const watch : watches_) signals.push_back(watch->signal);
  }
  for (auto& signal : signals) WakeSignal::wake(std::move(signal));
}

std::optional<HistoryPlace> RecentChanges::next_place() const {
  const std::lock_guard lock(mutex_);
  return is_resting_ ? std::nullopt : std::optional(end_);
}

bool RecentChanges::publish(HistoryPage page, TimePoint now) {
  std::vector<std::shared_ptr<const DecodedBlock>> blocks;
  for (HistoryBlock& block : std::exchange(page.blocks, {}))
    blocks.push_back(std::make_shared<const DecodedBlock>(std::move(block), memory_, true));
  const HistoryPlace end =
      page.has_more ? blocks.back()->next_place() : HistoryPlace::after(page.through);
  std::vector<std::shared_ptr<WakeSignal>> signals;
  std::unique_lock lock(mutex_);
  std::uint64_t entry = end_.index;
  const std::function<void(Watch*)> mark = [&](Watch* watch) {
    if (watch->marked) return;
    watch->marked = entry;
    signals.push_back(watch->signal);
  };
  // Entries that the tail has not seen have expired. Subscribers find that out by themselves.
  const bool has_gap = page.oldest >= end_.index;
  if (has_gap) {
    kept_.clear();
    begin_ = HistoryPlace::after(page.oldest);
  }
  if (has_gap || !head_ || head_->settings != page.settings) {
    head_ = std::make_shared<const HistoryPage>(std::move(page));
    std::ranges::for_each(watches_, mark);
  }
  ++round_;
  for (auto& block : blocks) {
    entry = block->stored().place.index;
    index_.find(*block, round_, mark);
    kept_.push_back({.block = std::move(block), .at = now});
  }
  end_ = std::max(end_, end);
  drop_old(now);
  lock.unlock();
  for (auto& signal : signals) WakeSignal::wake(std::move(signal));
  return !signals.empty();
}

// Half of the memory stays free for the JSON of the blocks that come next.
void RecentChanges::drop_old(TimePoint now) {
  while (!kept_.empty() &&
         (memory_.used() > memory_.limit() / 2 || now - kept_.front().at > kKeptTime)) {
    begin_ = kept_.front().block->next_place();
    kept_.pop_front();
  }
}

void RecentChanges::tidy(TimePoint now) {
  const std::lock_guard lock(mutex_);
  drop_old(now);
  if (!watches_.empty() || now - last_watched_ < kRestAfter) return;
  is_resting_ = true;
  kept_.clear();
  head_.reset();
}

}  // namespace quorate
