// Recent execution times of queries, by SQL text. They tell which queries may run on a thread that
// is soon needed for other work.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <string_view>

namespace quorate {

// Thread-safe; never blocks. Texts in the same slot share an average, and one of two concurrent
// updates may be lost.
class QueryTimes {
 public:
  static constexpr std::int64_t kShortUs = 100;
  // A query is short if it takes less than `short_us` on average, or has not run yet.
  explicit QueryTimes(std::int64_t short_us = kShortUs) : short_us_(short_us) {}

  bool is_short(std::string_view sql) const { return slot(sql) < short_us_ * kScale; }

  // Moves the average by an eighth of the difference. Long times count as if they were ten times
  // those of a short query, so that an outlier is soon forgotten.
  void record(std::string_view sql, std::int64_t took_us) {
    std::atomic<std::int32_t>& average = slot(sql);
    const auto now =
        static_cast<std::int32_t>(std::clamp<std::int64_t>(took_us, 0, 10 * short_us_) * kScale);
    const std::int32_t before = average.load(std::memory_order_relaxed);
    average.store(before + (now - before) / 8, std::memory_order_relaxed);
  }

 private:
  // Averages are stored in sixteenths of a microsecond.
  static constexpr int kScale = 16;

  std::atomic<std::int32_t>& slot(std::string_view sql) const {
    return averages_[std::hash<std::string_view>{}(sql) % averages_.size()];
  }

  const std::int64_t short_us_;
  mutable std::array<std::atomic<std::int32_t>, 1024> averages_{};
};

}  // namespace quorate
