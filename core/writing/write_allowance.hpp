// How long a transaction may keep the others waiting before it is moved behind them.
#pragma once

#include <algorithm>
#include <cstdint>

namespace quorate {

// Normally kFullUs. Every transaction that uses up its time halves it for those that follow, so
// that many slow ones do not add up. It doubles again every second. Not thread-safe.
class WriteAllowance {
 public:
  static constexpr std::int64_t kFullUs = 20'000;
  static constexpr std::int64_t kLeastUs = 1'000;

  std::int64_t at(std::int64_t now_us) const {
    const std::int64_t seconds = std::clamp<std::int64_t>((now_us - cut_us_) / 1'000'000, 0, 30);
    return std::min(kFullUs, reduced_us_ << seconds);
  }
  void cut(std::int64_t now_us) {
    reduced_us_ = std::min(kFullUs, std::max(at(now_us) / 2, kLeastUs));
    cut_us_ = now_us;
  }

 private:
  // As of cut_us_.
  std::int64_t reduced_us_ = kFullUs;
  std::int64_t cut_us_ = 0;
};

}  // namespace quorate
