// Says when the periodic comparison of the copies is due.
//
// A timer would start over with each restart. So the wall clock is cut into periods, whose
// beginning depends on the cluster's id, and every node notes each comparison. Whichever node leads
// in a period that has had none starts one. Not thread-safe.
#pragma once

#include <cstdint>
#include <string>

#include "base/util/digest.hpp"
#include "core/runtime/executor.hpp"

namespace quorate {

class ComparisonSchedule {
 public:
  ComparisonSchedule(const Executor& clock, const std::string& cluster_id, std::int64_t period_us)
      : clock_(clock),
        period_us_(period_us),
        margin_us_(period_us / kMarginsInPeriod),
        phase_us_(static_cast<std::int64_t>(digest_of(cluster_id).low %
                                            static_cast<std::uint64_t>(period_us))),
        noted_us_(clock.now_us()),
        covered_period_(period_in(0)) {}

  // A comparison just before a period begins counts for it, because the nodes' clocks differ.
  void note_comparison() {
    noted_us_ = clock_.now_us();
    covered_period_ = period_in(margin_us_);
  }

  // A node that has just started waits for the margin. The steady clock covers a wall clock that
  // has gone back.
  bool is_due() const {
    const std::int64_t passed_us = clock_.now_us() - noted_us_;
    return passed_us >= period_us_ || (passed_us >= margin_us_ && period_in(0) > covered_period_);
  }

 private:
  static constexpr std::int64_t kMarginsInPeriod = 24;

  std::int64_t period_in(std::int64_t delay_us) const {
    return (clock_.wall_clock_us() + delay_us + phase_us_) / period_us_;
  }

  const Executor& clock_;
  const std::int64_t period_us_;
  const std::int64_t margin_us_;
  const std::int64_t phase_us_;
  // When the last comparison was noted, or this node started.
  std::int64_t noted_us_;
  std::int64_t covered_period_;
};

}  // namespace quorate
