#include "server/history/feeds/recent_changes.hpp"

#include <algorithm>
#include <utility>

#include "server/history/feeds/wake_signal.hpp"

namespace quorate {
namespace {

// Clients that poll are back within this time.
constexpr std::chrono::seconds kRestAfter{2};
constexpr std::size_t kMostRowRuns = 256;

}  // namespace

bool RecentChanges::add(Watch& watch, std::uint64_t index) {
  const std::lock_guard lock(mutex_);
  const bool begins = std::exchange(is_resting_, false);
  if (begins) end_ = HistoryPlace::after(index);
  watch.since = end_;
  watch.listing = index_.add(&watch, watch.interest);
  watches_.insert(&watch);
  return begins;
}

void RecentChanges::remove(Watch& watch) {
  const std::lock_guard lock(mutex_);
  index_.remove(&watch, watch.interest, watch.listing);
  watches_.erase(&watch);
  unwoken_.erase(&watch);
  last_watched_ = std::chrono::steady_clock::now();
}

News RecentChanges::look(Watch& watch, HistoryPlace from) {
  const std::lock_guard lock(mutex_);
  // Positions count the events of an entry, so only whole entries are skipped, and mere rows.
  if (from.part == 0 && from >= watch.since) {
    from.index = std::max(from.index, watch.marked.value_or(end_.index));
    if (!watch.marked) return {.run = {.begin = from, .end = from}, .head = head_};
  }
  from = skip_rows(watch, from);
  News news{.run = cache_.find(from, end_), .head = head_, .through = seen_index(end_)};
  const BlockRun& run = news.run;
  // An entry is stored as a whole, even if the tail has read only a part of it.
  news.must_read = run.blocks.empty() && (run.end < end_ || run.end.part != 0);
  if (news.must_read || run.end < end_) return news;
  watch.since = end_;
  watch.marked.reset();
  watch.rows.reset();
  return news;
}

// A transaction that changes the rows of 10,000 subscribers must not be read 10,000 times.
HistoryPlace RecentChanges::skip_rows(const Watch& watch, HistoryPlace from) const {
  const auto run = std::ranges::upper_bound(row_runs_, from, {}, &BlockRun::end);
  if (from < watch.since || run == row_runs_.end() || from < run->begin) return from;
  if (!watch.rows || watch.rows->end <= from) return run->end;
  return std::clamp(watch.rows->begin, from, run->end);
}

void RecentChanges::wake_clients() {
  Signals signals;
  {
    const std::lock_guard lock(mutex_);
    for (const Watch* const watch : watches_) {
      if (watch->is_client) signals.push_back(watch->signal);
    }
  }
  for (auto& signal : signals) WakeSignal::wake(std::move(signal));
}

std::optional<HistoryPlace> RecentChanges::next_place() const {
  const std::lock_guard lock(mutex_);
  return is_resting_ ? std::nullopt : std::optional(end_);
}

bool RecentChanges::publish(HistoryPlace from, HistoryPage page) {
  const BlockRun run = cache_.keep(from, page);
  std::unique_lock lock(mutex_);
  note_head(std::move(page));
  ++round_;
  for (const auto& block : run.blocks) mark_for(*block);
  end_ = std::max(end_, run.end);
  Signals signals = take_signals();
  lock.unlock();
  for (auto& signal : signals) WakeSignal::wake(std::move(signal));
  return !signals.empty();
}

void RecentChanges::note_head(HistoryPage head) {
  // Entries that the tail has not seen have expired. Subscribers find that out by themselves.
  const bool has_gap = head.oldest >= end_.index;
  if (!has_gap && head_ && head_->settings == head.settings) return;
  // What is in the cache can be sent even if it has expired since.
  head.oldest = 0;
  head_ = std::make_shared<const HistoryPage>(std::move(head));
  for (Watch* const watch : watches_) mark(*watch, end_.index);
}

void RecentChanges::mark_for(const DecodedBlock& block) {
  const BlockRun own{.begin = block.stored().place, .end = block.next_place()};
  const bool has_only_rows = block.has_only_rows();
  if (has_only_rows) {
    ++round_;
    if (row_runs_.empty() || row_runs_.back().end != own.begin) row_runs_.push_back(own);
    row_runs_.back().end = own.end;
    if (row_runs_.size() > kMostRowRuns) row_runs_.erase(row_runs_.begin());
  }
  index_.find(block, round_, [&](Watch* watch) {
    mark(*watch, own.begin.index);
    if (has_only_rows) watch->rows = {.begin = watch->rows.value_or(own).begin, .end = own.end};
  });
}

void RecentChanges::mark(Watch& watch, std::uint64_t entry) {
  if (watch.marked) return;
  watch.marked = entry;
  unwoken_.insert(&watch);
}

// Those who want few rows of a large entry wait until it is known where in it they are.
RecentChanges::Signals RecentChanges::take_signals() {
  Signals signals;
  std::erase_if(unwoken_, [&](const Watch* watch) {
    if (end_.part != 0 && watch->marked == end_.index && !watch->listing.keys.empty()) return false;
    signals.push_back(watch->signal);
    return true;
  });
  return signals;
}

bool RecentChanges::tidy(TimePoint now) {
  const std::lock_guard lock(mutex_);
  if (!watches_.empty() || now - last_watched_ < kRestAfter) return false;
  is_resting_ = true;
  row_runs_.clear();
  head_.reset();
  return true;
}

}  // namespace quorate
