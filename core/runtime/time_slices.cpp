#include "core/runtime/time_slices.hpp"

#include <sys/resource.h>

#include <utility>

#include "core/runtime/contention.hpp"
#include "core/runtime/usable_cores.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kTimeSlice{3};
// Without contention, a task needs no slice until it has run for this long.
constexpr std::chrono::milliseconds kUnslicedTime{20};
// A task that keeps its slice for this long may be blocked, and loses it.
constexpr std::chrono::milliseconds kMaxSliceTime{100};

thread_local TimeSlices::Runner* current_runner = nullptr;

}  // namespace

void TimeSlices::Runner::begin(Tenant tenant, Clock::time_point now) {
  current_runner = this;
  tenant_ = tenant;
  began_ = now;
  slice_ends_ = now + kTimeSlice;
}

void TimeSlices::Runner::end() {
  current_runner = nullptr;
  if (!std::exchange(is_long_, false)) return;
  const std::lock_guard lock(slices_.mutex_);
  slices_.release(*this);
  slices_.grant();
}

void TimeSlices::Runner::exempt() {
  const std::lock_guard lock(slices_.mutex_);
  is_exempt_ = true;
  if (std::exchange(is_waiting_, false)) slices_.queue_.remove(tenant_, this);
  wake_.notify_one();
}

bool TimeSlices::Runner::has_read_disk() {
  rusage usage{};
  getrusage(RUSAGE_THREAD, &usage);
  return std::exchange(blocks_read_, usage.ru_inblock) != usage.ru_inblock;
}

void TimeSlices::Runner::share() {
  const Clock::time_point now = Clock::now();
  if (now < slice_ends_) return;
  const bool is_young = now - began_ < kUnslicedTime;
  if (!is_young) process_contention.note(tenant_);
  // A disk serves more reads at once than there are cores.
  const bool needs_slice = process_contention.exists() || (!is_young && !has_read_disk());
  std::unique_lock lock(slices_.mutex_);
  slices_.release(*this);
  is_waiting_ = needs_slice && !is_exempt_;
  if (is_waiting_) {
    // A task that needs only a little longer does not wait for all of its tenant's long ones.
    slices_.queue_.push(tenant_, this, is_young);
    is_long_ = true;
  }
  do {
    slices_.grant();
  } while (!wake_.wait_for(lock, kMaxSliceTime, [this] { return !is_waiting_; }));
  slice_ends_ = Clock::now() + kTimeSlice;
}

void TimeSlices::release(Runner& runner) {
  if (std::erase(running_, &runner) != 0) queue_.finish(runner.tenant_);
}

void TimeSlices::grant() {
  const Clock::time_point now = Clock::now();
  while (!running_.empty() && now - running_.front()->granted_ >= kMaxSliceTime)
    release(*running_.front());
  while (running_.size() < cores_) {
    const auto next = queue_.start(process_contention.share_of(cores_));
    if (!next) return;
    Runner& runner = *running_.emplace_back(next->item);
    runner.granted_ = now;
    runner.is_waiting_ = false;
    runner.wake_.notify_one();
  }
}

TimeSlices& process_time_slices() {
  static TimeSlices slices(usable_cores());
  return slices;
}

void share_processor() {
  if (current_runner != nullptr) current_runner->share();
}

}  // namespace quorate
