#include "server/history/feeds/change_hub.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/util/error_reason.hpp"
#include "core/cluster/database_info.hpp"

namespace quorate {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t kTailPageBytes = 128UL * 1024;
constexpr milliseconds kTailRetryPause{20};
// Once the clients have been sent away.
constexpr milliseconds kTroubledRetryPause{250};
// After this many pages in a row that concern nobody, the tail pauses between pages. It then reads
// several entries at once, which costs the writers less.
constexpr unsigned kDullPages = 16;
constexpr milliseconds kDullPause{2};

}  // namespace

ChangeHub::ChangeHub(SubscriberPool& pool, std::shared_ptr<Database> database, DatabaseId id)
    : pool_(pool),
      database_(std::move(database)),
      id_(id),
      blocks_(pool.blocks, *database_, id),
      live_source_(LiveQueries::make_source(database_)) {}

Result<SharedSlots::Slot> ChangeHub::admit(const std::string& client) {
  if (const Result<void> healthy = check_health(); !healthy) return fail(healthy);
  return pool_.admit(client);
}

void ChangeHub::add(Watch& watch, std::uint64_t index) {
  if (watch.is_client) ++pool_.clients;
  if (recent_.add(watch, std::min(index, database_->applied_index())))
    pool_.tails.add(shared_from_this());
}

void ChangeHub::remove(Watch& watch) {
  if (watch.is_client) --pool_.clients;
  recent_.remove(watch);
}

Result<void> ChangeHub::check_health() const {
  if (is_deleted_) return fail(database_gone());
  if (Result<void> healthy = pool_.tails.check_health(); !healthy) return healthy;
  if (const std::shared_ptr<const Error> trouble = trouble_) return fail(*trouble);
  return {};
}

void ChangeHub::note_deleted() {
  if (!is_deleted_.exchange(true)) recent_.wake_clients();
}

void ChangeHub::tidy(TimePoint now) {
  if (tail_.is_busy || !recent_.tidy(now)) return;
  tail_ = {};
  trouble_.store(nullptr);
  pool_.tails.release(*this);
}

void ChangeHub::follow() {
  if (tail_.is_busy || is_deleted_) return;
  will_follow_ = false;
  const std::optional<HistoryPlace> next = recent_.next_place();
  if (!next) return;
  const HistoryPlace from = *next;
  const std::uint64_t applied = database_->applied_index();
  const bool has_news = applied >= from.index && applied > tail_.covered_index;
  // `main` never closes, so its read may wait on the node, which saves a thread switch. That only
  // pays as long as the log's next entries are its own.
  const bool waits = tail_.waits = id_ == kMainDatabase && !tail_.has_met_others;
  if (!has_news && !waits && !tail_.failing_since) return;
  const std::uint64_t min_index = has_news ? applied : waits ? from.index : seen_index(from);
  tail_.is_busy = true;
  will_follow_ = true;
  // The TailThread owns a hub that is busy, and runs no task once it has let go of it.
  auto done = [this, thread = pool_.tails.executor(), from, min_index](Result<HistoryPage> read) {
    thread->post([this, from, min_index, page = std::move(read)]() mutable {
      pool_.tails.end_read();
      end_read(page ? take_page(from, min_index, std::move(*page)) : take_failure(page.error()));
    });
  };
  pool_.tails.begin_read([this, from, min_index, done] {
    blocks_.ask({.from = from, .max_bytes = kTailPageBytes}, min_index, done);
  });
}

// The page may end before `min_index`: at the entries of other databases, and at the parts of an
// unfinished batch, the history does not move.
milliseconds ChangeHub::take_page(HistoryPlace from, std::uint64_t min_index, HistoryPage page) {
  if (std::exchange(tail_.failing_since, std::nullopt)) trouble_.store(nullptr);
  const bool has_more = page.has_more;
  if (!has_more) tail_.covered_index = std::max(min_index, page.through);
  tail_.has_met_others = page.through < from.index;
  if (tail_.has_met_others) return {};
  pool_.live.advance(live_source_, page.through);
  tail_.dull_pages = recent_.publish(from, std::move(page)) ? 0 : tail_.dull_pages + 1;
  return tail_.dull_pages >= kDullPages && !has_more ? kDullPause : milliseconds();
}

milliseconds ChangeHub::take_failure(const Error& failure) {
  if (failure.reason == ErrorReason::unknown_database) {
    note_deleted();
    return {};
  }
  // The node responds, but the entry has not come yet.
  if (failure.code == ErrorCode::stale_read) {
    if (std::exchange(tail_.failing_since, std::nullopt)) trouble_.store(nullptr);
    return tail_.waits ? milliseconds() : kTailRetryPause;
  }
  const TimePoint now = std::chrono::steady_clock::now();
  tail_.failing_since = tail_.failing_since.value_or(now);
  if (now - *tail_.failing_since < kTroublePatience) return kTailRetryPause;
  if (!trouble_.exchange(std::make_shared<const Error>(lasting_trouble(failure))))
    recent_.wake_clients();
  return kTroubledRetryPause;
}

void ChangeHub::end_read(milliseconds pause) {
  auto resume = [self = shared_from_this()] {
    self->tail_.is_busy = false;
    self->tidy(std::chrono::steady_clock::now());
    self->follow();
  };
  if (pause == milliseconds()) return resume();
  pool_.tails.executor()->post_at(to_us(std::chrono::steady_clock::now() + pause),
                                  std::move(resume));
}

}  // namespace quorate
