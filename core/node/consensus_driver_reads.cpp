// Confirms leadership for linearizable reads. Each confirmation costs every node two messages, so
// reads that arrive during one share the next.
#include <algorithm>
#include <utility>

#include "core/node/consensus_driver.hpp"

namespace quorate {
namespace {

// How long a read waits for the confirmation before its own, which may be far away.
constexpr std::int64_t kMostReadWaitUs = 2'000;
// After fewer reads than this, the next ones do not gather.
constexpr std::size_t kManyReads = 4;
// About what it takes to respond to a read.
constexpr std::int64_t kResponseUs = 20;
constexpr std::int64_t kMostGatherUs = 500;

}  // namespace

void ConsensusDriver::read_index(ReadCallback done, std::int64_t deadline_us) {
  bool waits = false;
  bool needs_timer = false;
  {
    const std::lock_guard lock(mutex_);
    next_reads_.push_back({std::move(done), deadline_us});
    waits = !reads_.empty() || is_gathering_reads_;
    needs_timer = !reads_.empty() && !std::exchange(has_read_timer_, true);
  }
  if (stopped_) return fail_reads();
  if (!waits) return ask_for_reads();
  if (!needs_timer) return;
  options_.executor.post_at(options_.executor.now_us() + kMostReadWaitUs, [this] {
    {
      const std::lock_guard lock(mutex_);
      has_read_timer_ = false;
    }
    ask_for_reads();
  });
}

// While the server responds to many reads, the next ones lose nothing by waiting.
void ConsensusDriver::gather_reads(std::size_t answered) {
  if (answered < kManyReads) return ask_for_reads();
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(is_gathering_reads_, true)) return;
  }
  const std::int64_t wait_us =
      std::min(kMostGatherUs, kResponseUs * static_cast<std::int64_t>(answered));
  options_.executor.post_at(options_.executor.now_us() + wait_us, [this] {
    {
      const std::lock_guard lock(mutex_);
      is_gathering_reads_ = false;
    }
    ask_for_reads();
  });
}

void ConsensusDriver::ask_for_reads() {
  std::uint64_t id = 0;
  {
    const std::lock_guard lock(mutex_);
    if (next_reads_.empty()) return;
    id = next_id_++;
    reads_.emplace(id, std::exchange(next_reads_, {}));
  }
  enqueue(ReadRequest{.id = id});
}

// Leaves out next_reads_, which wait only briefly.
void ConsensusDriver::expire_reads(std::int64_t now_us) {
  std::vector<ReadCallback> late;
  {
    const std::lock_guard lock(mutex_);
    for (auto& [id, reads] : reads_) {
      for (WaitingRead& each : reads) {
        if (each.deadline_us <= now_us) late.push_back(std::exchange(each.done, nullptr));
      }
      std::erase_if(reads, [](const WaitingRead& each) { return !each.done; });
    }
  }
  for (ReadCallback& done : late) done({});
}

void ConsensusDriver::fail_reads() {
  decltype(reads_) unanswered;
  {
    const std::lock_guard lock(mutex_);
    unanswered.swap(reads_);
    unanswered.emplace(next_id_++, std::exchange(next_reads_, {}));
  }
  for (auto& [id, reads] : unanswered) {
    for (WaitingRead& each : reads) each.done({.id = id});
  }
}

}  // namespace quorate
