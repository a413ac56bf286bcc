#include "core/lanes/lane_feed.hpp"

namespace quorate {

void LaneFeed::catch_up(EntryRange range) {
  if (runtime_.node().keeps(Rule::catch_up_from_log)) missed_ = range;
}

void LaneFeed::take(LaneDelivery delivery) {
  taken_ = delivery.entry.index;
  if (health_.is_running()) waiting_.push_back(std::move(delivery));
}

void LaneFeed::feed() {
  if (!health_.is_running()) return;
  for (; !waiting_.empty(); waiting_.pop_front()) {
    Entry& entry = waiting_.front().entry;
    if (!missed_.empty()) {
      // Entries that lie close together are read back at once.
      constexpr Index kMaxGap = 16;
      if (entry.payload || entry.index > missed_.last + kMaxGap) break;
      missed_.last = std::max(missed_.last, entry.index);
    } else if (entry.payload) {
      add(entry);
    } else {
      missed_ = {.after = std::max(fed_, entry.index - 1), .last = entry.index};
    }
    entry.payload.reset();
    unapplied_.push_back(std::move(waiting_.front()));
  }
  if (!missed_.empty()) return read_missed();
  if (delivered_.index() <= replica_.applied_index()) return;
  // An entry is expected before the log counts as delivered up to it, so this order misses none.
  const Position delivered = delivered_.position();
  if (expected_ <= taken_) replica_.pass(delivered);
}

void LaneFeed::add(Entry entry) {
  if (entry.index <= fed_) return;
  fed_ = entry.index;
  replica_.take_committed(std::move(entry));
}

// Reads more only once the replica has applied the last part, which bounds the memory.
void LaneFeed::read_missed() {
  if (is_reading_ || replica_.has_entries()) return;
  is_reading_ = true;
  auto take_read = [this](Result<std::vector<Entry>> entries) {
    is_reading_ = false;
    if (!health_.is_running()) return;
    if (!entries) {
      // A checkpoint may have freed entries of other databases only. The next opening tells.
      return health_.go_down(NodeState::failed,
                             {.code = ErrorCode::node_unavailable,
                              .message = "Its copy cannot catch up. " + entries.error().message});
    }
    missed_.after = entries->back().index;
    for (Entry& entry : *entries) {
      if (entry.database == runtime_.node().database() && entry.kind != EntryKind::catalog)
        add(std::move(entry));
    }
    loop_.advance();
  };
  runtime_.read_some(missed_.after + 1, missed_.last, [this, take_read](auto entries) {
    runtime_.node().post(
        [take_read, entries = std::move(entries)]() mutable { take_read(std::move(entries)); });
  });
}

void LaneFeed::release_applied() {
  const Index written = replica_.applied_index();
  const Index applied = std::max(written, replica_.own_index());
  for (; !unapplied_.empty() && unapplied_.front().entry.index <= applied; unapplied_.pop_front())
    unwritten_.emplace_back(unapplied_.front().entry.index, std::move(unapplied_.front().bytes));
  while (!unwritten_.empty() && unwritten_.front().first <= written) unwritten_.pop_front();
}

void LaneFeed::clear() {
  missed_ = {};
  waiting_.clear();
  unapplied_.clear();
  unwritten_.clear();
}

}  // namespace quorate
