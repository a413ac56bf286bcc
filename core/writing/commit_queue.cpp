#include "core/writing/commit_queue.hpp"

#include <algorithm>
#include <utility>

namespace quorate {

namespace {
// A next_run_limit_us that goes before all others.
constexpr std::int64_t kFirst = -1;
}  // namespace

bool CommitQueue::push(Submission& submission) {
  const std::lock_guard lock(mutex_);
  const bool full = submissions_.size() >= limits_.queue_transactions ||
                    (!submissions_.empty() && bytes_ + submission.bytes > limits_.queue_bytes);
  if (full && !submission.transaction.forwarded) return false;
  insert(std::move(submission));
  return true;
}

void CommitQueue::put_back(Submission submission) {
  const std::lock_guard lock(mutex_);
  insert(std::move(submission));
}

void CommitQueue::put_in_front(Submission submission) {
  const std::lock_guard lock(mutex_);
  bytes_ += submission.bytes;
  const auto place = std::ranges::lower_bound(submissions_, submission.next_run_limit_us, {},
                                              &Submission::next_run_limit_us);
  submissions_.insert(place, std::move(submission));
}

void CommitQueue::insert(Submission&& submission) {
  // In dual_write, all other submissions may be waiting for a node that only this one can bring
  // back.
  if (submission.kind == EntryKind::membership) submission.next_run_limit_us = kFirst;
  bytes_ += submission.bytes;
  // Usually it goes to the end. Looking for its place takes long in a queue of thousands.
  if (submissions_.empty() ||
      submissions_.back().next_run_limit_us <= submission.next_run_limit_us) {
    submissions_.push_back(std::move(submission));
    return;
  }
  const auto place = std::ranges::upper_bound(submissions_, submission.next_run_limit_us, {},
                                              &Submission::next_run_limit_us);
  submissions_.insert(place, std::move(submission));
}

// Returns the number of submissions that are not slow.
std::size_t CommitQueue::prompt() const {
  const auto end = std::ranges::upper_bound(submissions_, 0, {}, &Submission::next_run_limit_us);
  return static_cast<std::size_t>(end - submissions_.begin());
}

std::vector<Submission> CommitQueue::take_batch(ConsistencyMode cluster_mode,
                                                std::optional<GatheringBatch> begun,
                                                std::size_t most, std::int64_t now_us) {
  const auto mode_of = [cluster_mode](const Submission& submission) {
    return stronger(cluster_mode, submission.transaction.mode.value_or(cluster_mode));
  };
  // Whether it may become part of the batch that is gathering.
  const auto may_join = [&](const Submission& submission) {
    return begun->transactions < limits_.batch_transactions &&
           begun->bytes + submission.bytes <= limits_.batch_bytes &&
           submission.kind == EntryKind::batch && submission.next_run_limit_us == 0 &&
           !submission.runs_alone && mode_of(submission) == begun->mode;
  };
  std::vector<Submission> batch;
  const std::lock_guard lock(mutex_);
  if (!begun) {
    // Slow transactions run alone, and leave the others half of the time.
    if (slow_since_us_ != 0) next_slow_us_ = 2 * now_us - std::exchange(slow_since_us_, 0);
    const std::size_t slow = prompt();
    if (slow < submissions_.size() && (slow == 0 || now_us >= next_slow_us_)) {
      slow_since_us_ = now_us;
      batch.push_back(take(slow));
      return batch;
    }
  }
  batch.reserve(std::min(submissions_.size(), limits_.batch_transactions));
  while (!submissions_.empty() && batch.size() < most) {
    const Submission& front = submissions_.front();
    if (begun && !may_join(front)) break;
    if (!begun) begun = {.mode = mode_of(front)};
    ++begun->transactions;
    begun->bytes += front.bytes;
    batch.push_back(take());
    if (batch.front().kind != EntryKind::batch || batch.front().runs_alone) break;
  }
  expected_ -= std::min(expected_, batch.size());
  return batch;
}

bool CommitQueue::has_slow_due(std::int64_t now_us) const {
  const std::lock_guard lock(mutex_);
  return prompt() < submissions_.size() && now_us >= next_slow_us_;
}

bool CommitQueue::has_any(const Filter& matches) const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(submissions_, matches);
}

std::optional<Submission> CommitQueue::take_first(const Filter& matches) {
  const std::lock_guard lock(mutex_);
  const auto found = std::ranges::find_if(submissions_, matches);
  if (found == submissions_.end()) return std::nullopt;
  return take(static_cast<std::size_t>(found - submissions_.begin()));
}

std::optional<Submission> CommitQueue::take_next_if(const Filter& matches) {
  const std::lock_guard lock(mutex_);
  if (submissions_.empty() || !matches(submissions_.front())) return std::nullopt;
  return take();
}

void CommitQueue::move_back(const Filter& matches) {
  const std::lock_guard lock(mutex_);
  std::vector<Submission> moved;
  for (std::size_t place = 0, end = prompt(); place + moved.size() < end;) {
    if (matches(submissions_[place])) {
      moved.push_back(take(place));
    } else {
      ++place;
    }
  }
  for (Submission& submission : moved) insert(std::move(submission));
}

void CommitQueue::expect(std::size_t returning, std::int64_t until_us, std::size_t gathered) {
  const std::lock_guard lock(mutex_);
  const std::size_t waiting = submissions_.size();
  const bool are_awaited = 2 * (gathered + waiting) < returning;
  // With a single client there is nothing to wait for.
  expected_ =
      are_awaited && waiting + returning > 1
          ? std::min({waiting + returning, limits_.batch_transactions, limits_.queue_transactions})
          : 0;
  expected_until_us_ = until_us;
}

std::optional<std::int64_t> CommitQueue::gathers_until(std::int64_t now_us) const {
  const std::lock_guard lock(mutex_);
  if (!waits(now_us) || submissions_.size() >= limits_.batch_part_transactions) return std::nullopt;
  return expected_until_us_;
}

bool CommitQueue::expects_more(std::int64_t now_us) const {
  const std::lock_guard lock(mutex_);
  return waits(now_us);
}

bool CommitQueue::waits(std::int64_t now_us) const {
  return submissions_.size() < expected_ && bytes_ < limits_.batch_bytes &&
         now_us < expected_until_us_;
}

std::vector<Submission> CommitQueue::take_expired(std::int64_t now_us) {
  std::vector<Submission> expired;
  const std::lock_guard lock(mutex_);
  const auto is_due = [now_us](const Submission& submission) {
    return submission.deadline_us <= now_us;
  };
  if (std::ranges::none_of(submissions_, is_due)) return expired;
  std::deque<Submission> kept;
  while (!submissions_.empty()) {
    const bool due = is_due(submissions_.front());
    if (due) {
      expired.push_back(take());
    } else {
      kept.push_back(std::move(submissions_.front()));
      submissions_.pop_front();
    }
  }
  submissions_ = std::move(kept);
  return expired;
}

std::vector<Submission> CommitQueue::take_all() {
  std::vector<Submission> all;
  const std::lock_guard lock(mutex_);
  while (!submissions_.empty()) all.push_back(take());
  return all;
}

std::size_t CommitQueue::size() const {
  const std::lock_guard lock(mutex_);
  return submissions_.size();
}

bool CommitQueue::has_key(const std::string& key) const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(submissions_, [&](const Submission& submission) {
    return submission.transaction.key && submission.transaction.key->key == key;
  });
}

bool CommitQueue::empty() const {
  const std::lock_guard lock(mutex_);
  return submissions_.empty();
}

Submission CommitQueue::take(std::size_t place) {
  const auto found = submissions_.begin() + static_cast<std::ptrdiff_t>(place);
  Submission submission = std::move(*found);
  submissions_.erase(found);
  bytes_ -= submission.bytes;
  return submission;
}

}  // namespace quorate
