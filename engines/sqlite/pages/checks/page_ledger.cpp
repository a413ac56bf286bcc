#include "engines/sqlite/pages/checks/page_ledger.hpp"

#include <algorithm>
#include <bit>

namespace quorate::pages {
namespace {

// The readers are asked what they still need once in so many changes.
constexpr std::size_t kChangesBetweenDrops = 1024;

}  // namespace

PageLedger::Reader::Reader(PageLedger& ledger) : ledger_(ledger) {
  const std::lock_guard lock(ledger_.mutex_);
  ledger_.readers_.push_back(this);
}

PageLedger::Reader::~Reader() {
  const std::lock_guard lock(ledger_.mutex_);
  std::erase(ledger_.readers_, this);
}

// The first store keeps the writer from dropping changes before the second one.
void PageLedger::Reader::begin() {
  from_ = 0;
  from_.store(ledger_.settled_, std::memory_order_release);
}

bool PageLedger::Reader::accepts(PageNumber page, std::uint64_t checksum) const {
  const auto fits = [checksum](std::uint64_t known) { return known == checksum || known == 0; };
  if (ledger_.current(page) == checksum) return true;
  const std::lock_guard lock(ledger_.mutex_);
  if (fits(ledger_.current(page))) return true;
  const auto last = ledger_.last_change_.find(page);
  if (last == ledger_.last_change_.end()) return false;
  for (std::uint64_t number = last->second; number >= from_;) {
    const Change& change = ledger_.changes_[number - ledger_.first_change_];
    if (fits(change.former)) return true;
    number = change.previous;
  }
  return false;
}

std::uint64_t PageLedger::current(PageNumber page) const {
  const Table* const table = table_;
  return table != nullptr && page < table->size() ? (*table)[page].load() : 0;
}

PageLedger::Table& PageLedger::table_with(PageNumber page) {
  if (!tables_.empty() && page < tables_.back().size()) return tables_.back();
  Table& larger = tables_.emplace_back(std::bit_ceil(std::size_t{page} + 1));
  for (PageNumber each = 1; each < page; ++each)
    larger[each].store(current(each), std::memory_order_relaxed);
  table_ = &larger;
  return larger;
}

void PageLedger::reset(const Checksums& checksums) {
  const std::lock_guard lock(mutex_);
  Table& table = table_with(checksums.pages());
  for (std::size_t page = 1; page < table.size(); ++page)
    table[page].store(checksums.of(static_cast<PageNumber>(page)), std::memory_order_release);
  has_damage_ = false;
}

void PageLedger::change(PageNumber page, std::uint64_t checksum) {
  std::uint64_t& last = last_change_[page];
  changes_.push_back({.page = page, .former = current(page), .previous = last});
  last = first_change_ + changes_.size() - 1;
  table_with(page)[page].store(checksum, std::memory_order_release);
}

void PageLedger::expect(PageNumber page, std::uint64_t checksum) {
  const std::lock_guard lock(mutex_);
  change(page, checksum);
}

void PageLedger::settle() {
  const std::lock_guard lock(mutex_);
  settled_ = first_change_ + changes_.size();
  if (changes_.size() >= drop_at_) drop_seen_changes();
}

void PageLedger::undo() {
  {
    const std::lock_guard lock(mutex_);
    for (std::size_t at = changes_.size(); at-- > settled_ - first_change_;)
      change(changes_[at].page, changes_[at].former);
  }
  settle();
}

void PageLedger::drop_seen_changes() {
  std::uint64_t needed = settled_;
  for (const Reader* reader : readers_) needed = std::min(needed, reader->from_.load());
  for (; first_change_ < needed; ++first_change_) {
    const auto last = last_change_.find(changes_.front().page);
    if (last->second == first_change_) last_change_.erase(last);
    changes_.pop_front();
  }
  drop_at_ = changes_.size() + kChangesBetweenDrops;
}

}  // namespace quorate::pages
