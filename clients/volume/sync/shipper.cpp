#include "clients/volume/sync/shipper.hpp"

#include <algorithm>
#include <atomic>
#include <thread>

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"
#include "clients/volume/sync/owner_channel.hpp"
#include "clients/volume/tree/change_outbox.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// Leaves half of the promised 100 ms for the commit.
constexpr std::chrono::milliseconds kShippingDelay{50};
constexpr std::chrono::milliseconds kIdleShipperPause{1'000};
constexpr std::chrono::milliseconds kCollectionPause{10};
// See expect_tickets().
constexpr std::chrono::milliseconds kSharingPause{20};
// For so long after somebody has waited beside a large write, its backlog stays short.
constexpr std::chrono::seconds kCrowdedTime{1};
constexpr std::chrono::milliseconds kMaxCrowdedPause{10};
// The shipper has a thread for each.
constexpr std::size_t kMaxCommitsInFlight = 2;

// A ticket is the number of a batch. The tree calls in with its lock held, so this class never
// calls the tree with its own.
class BatchShipper final : public Shipper, private TreeUplink {
 public:
  BatchShipper(ChangeOutbox& outbox, VolumeLink& link, ShipperOptions options)
      : outbox_(outbox),
        options_(std::move(options)),
        channel_(link, options_.mount, outbox.first_state()) {
    outbox_.connect(this);
    if (const auto owned = channel_.accept(channel_.state()); !owned) stop(owned.error());
    thread_ = std::thread([this] { ship_in_background(); });
    second_thread_ = std::thread([this] { ship_beside(); });
  }

  ~BatchShipper() override {
    release();
    thread_.join();
    second_thread_.join();
    outbox_.connect(nullptr);
  }

  bool wait_for_all() override { return commit_up_to(outbox_.latest_batch()); }
  bool confirm_ownership() override { return commit_up_to(outbox_.next_batch()); }

  bool end_import() override {
    if (!wait_for_all()) return false;
    ends_import_ = true;
    return confirm_ownership();
  }

  std::uint64_t request_all() override EXCLUDES(mutex_) {
    const std::uint64_t batch = outbox_.latest_batch();
    const MutexLock lock(mutex_);
    note_waiter();
    return request(batch);
  }

  std::uint64_t request_commit() override EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    return request(outbox_.next_batch());
  }

  void expect_tickets(std::size_t count) override EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    expected_tickets_ = count;
    wake_threads();
  }

  bool wait_for(std::uint64_t ticket, std::chrono::milliseconds limit) override EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    if (limit.count() > 0) {
      const SteadyTime deadline = SteadyTime::clock::now() + limit;
      while (!is_released_ && !is_committed(ticket) && progress_.wait_until(mutex_, deadline))
        continue;
    }
    return is_committed(ticket);
  }

  void release() override EXCLUDES(mutex_) {
    {
      const MutexLock lock(mutex_);
      is_stopped_ = is_released_ = true;
      progress_.notify_all();
      work_.notify_one();
      second_work_.notify_one();
    }
    channel_.cancel();
  }

  std::chrono::milliseconds waiting_for() override EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    if (in_flight_ == 0) return {};
    return std::chrono::floor<std::chrono::milliseconds>(SteadyTime::clock::now() - waits_since_);
  }

  VolumeState state() const override { return channel_.state(); }

 private:
  void notice_changes() override EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    if (shipping_due_ != SteadyTime::max()) return;
    shipping_due_ = SteadyTime::clock::now() + kShippingDelay;
    work_.notify_one();
  }

  // The shipper's threads commit, so that the writer can fill the next batch meanwhile. But others
  // would have to wait for both.
  bool wait_for_room(std::uint64_t batch, bool is_bulk) override EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    full_ = std::max(full_, batch);
    wake_threads();
    ++blocked_writers_;
    const SteadyTime began = SteadyTime::clock::now();
    while (!is_released_ &&
           (is_stopped_ || (is_bulk && is_crowded() ? committed_ : taken_) < batch))
      progress_.wait(mutex_);
    // The others get as much time for themselves.
    const SteadyTime now = SteadyTime::clock::now();
    const SteadyTime resumption =
        now + std::min<SteadyTime::duration>(now - began, kMaxCrowdedPause);
    while (is_bulk && is_crowded() && !is_released_ && progress_.wait_until(mutex_, resumption))
      continue;
    --blocked_writers_;
    return !is_released_;
  }

  std::optional<std::vector<Change>> fetch_after(std::uint64_t batch,
                                                 const std::vector<BlockPlace>& wanted) override {
    if (!commit_up_to(batch)) return std::nullopt;
    auto blocks = channel_.fetch(wanted);
    if (blocks) return std::move(*blocks);
    stop_until_released(blocks.error());
    return std::nullopt;
  }

  void give_up(const Error& error, AfterFailure next) override {
    stop_until_released({.is_volume_lost = next == AfterFailure::stand_by, .error = error});
  }

  bool is_committed(std::uint64_t batch) const REQUIRES(mutex_) {
    if (is_stopped_) return !is_released_ && !obeys(VolumeRule::hold_after_refusal);
    return committed_ >= batch;
  }

  bool is_crowded() const REQUIRES(mutex_) { return SteadyTime::clock::now() < crowded_until_; }

  // Whoever begins to wait while a writer is blocked is somebody else.
  void note_waiter() REQUIRES(mutex_) {
    if (blocked_writers_ > 0) crowded_until_ = SteadyTime::clock::now() + kCrowdedTime;
  }

  bool may_begin(std::uint64_t batch) const REQUIRES(mutex_) {
    return batch > taken_ && !is_stopped_ && !is_taking_ && in_flight_ < kMaxCommitsInFlight;
  }

  // Returns when one of the shipper's threads should begin a commit.
  SteadyTime commit_due() const REQUIRES(mutex_) {
    if (may_begin(full_)) return {};
    if (!may_begin(requested_)) return SteadyTime::max();
    return tickets_ < expected_tickets_ ? last_begun_ + kSharingPause : SteadyTime();
  }

  void wake_threads() REQUIRES(mutex_) {
    const SteadyTime due = commit_due();
    if (due < sleeps_until_) work_.notify_one();
    if (in_flight_ > 0 && due == SteadyTime()) second_work_.notify_one();
  }

  std::uint64_t request(std::uint64_t batch) REQUIRES(mutex_) {
    requested_ = std::max(requested_, batch);
    if (batch > taken_) ++tickets_;
    wake_threads();
    return batch;
  }

  bool commit_up_to(std::uint64_t batch) EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    note_waiter();
    if (!obeys(VolumeRule::wait_for_own_commit)) batch = std::min(batch, committed_ + 1);
    while (!is_released_ && !is_committed(batch)) {
      if (!may_begin(batch)) {
        progress_.wait(mutex_);
      } else {
        commit_next();
      }
    }
    return !is_released_;
  }

  void commit_next() REQUIRES(mutex_) {
    is_taking_ = true;
    tickets_ = 0;
    last_begun_ = SteadyTime::clock::now();
    if (in_flight_++ == 0) waits_since_ = last_begun_;
    const std::uint64_t batch = taken_ + 1;
    // This batch has all that was due. An earlier timer would split the next commit of SQLite.
    if (shipping_due_ != SteadyTime::max()) shipping_due_ = last_begun_ + kShippingDelay;
    const bool keeps_backlog_short = is_crowded();
    const MutexUnlock unlocked(mutex_);
    outbox_.set_crowded(keeps_backlog_short);
    if (const auto sent = send_batch(); sent) {
      finish_commit(batch);
    } else {
      stop(sent.error());
    }
  }

  OwnerChannel::OrFailure<void> send_batch() EXCLUDES(mutex_) {
    Result<std::vector<Change>> changes = outbox_.take_batch();
    if (!changes) return std::unexpected(ShippingFailure{.error = changes.error()});
    CommitStep step = channel_.prepare(std::move(*changes), ends_import_.exchange(false));
    {
      const MutexLock lock(mutex_);
      ++taken_;
      is_taking_ = false;
      wake_threads();
    }
    progress_.notify_all();
    if (options_.before_commit) options_.before_commit();
    return channel_.commit(std::move(step));
  }

  void finish_commit(std::uint64_t batch) EXCLUDES(mutex_) {
    outbox_.set_max_bytes(channel_.state().max_bytes);
    {
      const MutexLock lock(mutex_);
      committed_ = std::max(committed_, batch);
      --in_flight_;
      waits_since_ = SteadyTime::clock::now();
      tidying_due_ = waits_since_ + kIdleShipperPause;
      wake_threads();
    }
    progress_.notify_all();
    if (options_.on_commit) options_.on_commit();
  }

  void stop(const ShippingFailure& failure) EXCLUDES(mutex_) {
    {
      const MutexLock lock(mutex_);
      if (std::exchange(is_stopped_, true)) return;
    }
    channel_.cancel();
    if (options_.on_failure) options_.on_failure(failure);
  }

  void stop_until_released(const ShippingFailure& failure) EXCLUDES(mutex_) {
    stop(failure);
    const MutexLock lock(mutex_);
    while (!is_released_) progress_.wait(mutex_);
  }

  std::uint64_t latest_batch() REQUIRES(mutex_) {
    const MutexUnlock unlocked(mutex_);
    return outbox_.latest_batch();
  }

  void ship_in_background() EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    while (!is_stopped_) {
      const SteadyTime now = SteadyTime::clock::now();
      if (now >= commit_due()) {
        commit_next();
      } else if (now >= shipping_due_) {
        shipping_due_ = SteadyTime::max();
        request(latest_batch());
      } else if (now >= tidying_due_) {
        tidying_due_ = now + kIdleShipperPause;
        if (in_flight_ == 0 && shipping_due_ == SteadyTime::max()) tidy();
      } else {
        sleeps_until_ = std::min({commit_due(), shipping_due_, tidying_due_});
        work_.wait_until(mutex_, sleeps_until_);
      }
    }
  }

  void ship_beside() EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    while (!is_stopped_) {
      if (commit_due() == SteadyTime()) {
        commit_next();
      } else {
        second_work_.wait(mutex_);
      }
    }
  }

  void tidy() REQUIRES(mutex_) {
    OwnerChannel::OrFailure<bool> has_garbage;
    {
      const MutexUnlock unlocked(mutex_);
      has_garbage = channel_.tidy();
      if (!has_garbage) stop(has_garbage.error());
      outbox_.set_max_bytes(channel_.state().max_bytes);
    }
    if (has_garbage.value_or(false)) tidying_due_ = SteadyTime::clock::now() + kCollectionPause;
  }

  ChangeOutbox& outbox_;
  const ShipperOptions options_;
  OwnerChannel channel_;
  std::atomic<bool> ends_import_ = false;
  std::thread thread_;
  std::thread second_thread_;

  Mutex mutex_;
  // The first wakes the callers, and the others the shipper's threads.
  ConditionVariable progress_;
  ConditionVariable work_;
  ConditionVariable second_work_;
  std::uint64_t requested_ GUARDED_BY(mutex_) = 0;
  // The last batch that has made a writer wait for room.
  std::uint64_t full_ GUARDED_BY(mutex_) = 0;
  std::uint64_t taken_ GUARDED_BY(mutex_) = 0;
  std::uint64_t committed_ GUARDED_BY(mutex_) = 0;
  std::size_t in_flight_ GUARDED_BY(mutex_) = 0;
  std::size_t blocked_writers_ GUARDED_BY(mutex_) = 0;
  SteadyTime crowded_until_ GUARDED_BY(mutex_);
  // Those of the next batch, and those that are still to come.
  std::size_t tickets_ GUARDED_BY(mutex_) = 0;
  std::size_t expected_tickets_ GUARDED_BY(mutex_) = 0;
  bool is_taking_ GUARDED_BY(mutex_) = false;
  bool is_stopped_ GUARDED_BY(mutex_) = false;
  bool is_released_ GUARDED_BY(mutex_) = false;
  SteadyTime last_begun_ GUARDED_BY(mutex_);
  SteadyTime waits_since_ GUARDED_BY(mutex_);
  // Of the first thread.
  SteadyTime sleeps_until_ GUARDED_BY(mutex_);
  SteadyTime shipping_due_ GUARDED_BY(mutex_) = SteadyTime::max();
  SteadyTime tidying_due_ GUARDED_BY(mutex_) = SteadyTime::clock::now() + kIdleShipperPause;
};

}  // namespace

std::unique_ptr<Shipper> create_shipper(VolumeTree& tree, VolumeLink& link,
                                        ShipperOptions options) {
  return std::make_unique<BatchShipper>(tree.outbox(), link, std::move(options));
}

}  // namespace quorate::volume
