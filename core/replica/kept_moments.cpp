#include "core/replica/kept_moments.hpp"

#include <algorithm>
#include <utility>

namespace quorate {
namespace {

constexpr std::size_t kFewestMoments = 64;
constexpr std::size_t kMostMoments = 1'024;
// A reader has up to two connections, each with the database and its WAL.
constexpr std::size_t kFilesPerMoment = 4;
// What one counts as, with its connections and their caches.
constexpr std::size_t kMomentBytes = 1024UL * 1024;
constexpr std::int64_t kIdleMomentUs = 60'000'000;

MemoryBudget& moment_memory() {
  static MemoryBudget budget(kFewestMoments * kMomentBytes);
  return budget;
}

}  // namespace

void KeptMoments::fit_to_files(std::size_t spare_files) {
  moment_memory().set_limit(
      std::clamp(spare_files / kFilesPerMoment, kFewestMoments, kMostMoments) * kMomentBytes);
}

std::unique_ptr<Reader> KeptMoments::take(std::uint64_t moment) {
  const std::lock_guard lock(mutex_);
  const auto found = kept_.find(moment);
  return found == kept_.end() ? nullptr : std::move(found->second.reader);
}

// Making room would take the moment from a transaction that then needs room itself, and so on until
// none is left that has its own.
std::unique_ptr<Reader> KeptMoments::keep(std::uint64_t moment, std::unique_ptr<Reader> reader,
                                          std::int64_t now_us) {
  const std::lock_guard lock(mutex_);
  if (is_closed_) return nullptr;
  auto found = kept_.find(moment);
  if (found == kept_.end()) {
    MemoryShare place(moment_memory());
    if (!place.grow_to(kMomentBytes)) return reader;
    found = kept_.emplace(moment, Kept{.reader = nullptr, .place = std::move(place)}).first;
  }
  found->second.reader = std::move(reader);
  found->second.used_us = now_us;
  return nullptr;
}

std::unique_ptr<Reader> KeptMoments::end(std::uint64_t moment) {
  const std::lock_guard lock(mutex_);
  auto ended = kept_.extract(moment);
  return ended ? std::move(ended.mapped().reader) : nullptr;
}

void KeptMoments::drop_idle(std::int64_t now_us) {
  const std::lock_guard lock(mutex_);
  std::erase_if(
      kept_, [now_us](const auto& each) { return now_us - each.second.used_us > kIdleMomentUs; });
}

bool KeptMoments::is_empty() const {
  const std::lock_guard lock(mutex_);
  return kept_.empty();
}

void KeptMoments::drop_all() {
  const std::lock_guard lock(mutex_);
  kept_.clear();
}

void KeptMoments::close() {
  const std::lock_guard lock(mutex_);
  is_closed_ = true;
  kept_.clear();
}

}  // namespace quorate
