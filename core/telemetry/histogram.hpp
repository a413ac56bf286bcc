// Counts values by their size, for metrics.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>

namespace quorate {

// `Scale::kBounds` are the upper bounds of the buckets. Thread-safe, and never blocks.
template <typename Scale>
class Histogram {
 public:
  static constexpr auto& kBounds = Scale::kBounds;

  void add(double value) {
    const auto bucket = std::ranges::lower_bound(kBounds, value) - kBounds.begin();
    counts_[static_cast<std::size_t>(bucket)].fetch_add(1, std::memory_order_relaxed);
    sum_.fetch_add(value, std::memory_order_relaxed);
  }

  // The last one has no bound.
  static constexpr std::size_t kBuckets = kBounds.size() + 1;
  std::uint64_t count(std::size_t bucket) const { return counts_[bucket]; }
  double sum() const { return sum_; }

 private:
  std::array<std::atomic<std::uint64_t>, kBuckets> counts_ = {};
  std::atomic<double> sum_ = 0;
};

// Seconds, from what a fast disk needs on.
struct DiskTimes {
  static constexpr std::array kBounds{0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005,
                                      0.01,   0.025,   0.1,    0.25,  1.0,    5.0};
};
struct BatchSizes {
  static constexpr std::array kBounds{1.0, 2.0, 5.0, 10.0, 25.0, 50.0, 100.0, 250.0, 1000.0};
};

// What all nodes of this process have done.
struct WriteHistograms {
  // How long the disk took to make a part of the log durable.
  Histogram<DiskTimes> log_syncs;
  // How long a batch took on the leader, from its first statement to its commit.
  Histogram<DiskTimes> commits;
  // Transactions in each batch.
  Histogram<BatchSizes> batches;
};

inline WriteHistograms& write_histograms() {
  static WriteHistograms histograms;
  return histograms;
}

}  // namespace quorate
