// Judges one run of an application by its health checks.
//
// Threads: one at a time.
#pragma once

#include <chrono>
#include <cstdint>

#include "protocol/reports/application_report.hpp"

namespace quorate::child {

class HealthRecord {
 public:
  using Millis = std::chrono::milliseconds;

  enum class Check : std::uint8_t {
    passed,
    failed,
    // It has failed while the application was frozen, or may have waited for the cluster.
    excused,
  };

  // `time` has passed since the last check ended.
  void add(Check check, Millis time) {
    if (check == Check::passed) {
      if (has_passed_) healthy_for_ += time;
      has_passed_ = true;
    }
    if (check == Check::failed) {
      failing_for_ += time;
    } else if (has_passed_) {
      failing_for_ = {};
    }
  }

  bool has_passed() const { return has_passed_; }
  Millis healthy_for() const { return healthy_for_; }
  Millis failing_for() const { return failing_for_; }
  // One failed check may be a hiccup.
  bool is_in_doubt() const { return has_passed_ && failing_for_ >= kDoubtTime; }
  bool is_unhealthy() const {
    return failing_for_ >= (has_passed_ ? kMaxFailingTime : kMaxStartTime);
  }
  // That of an application which runs.
  ApplicationReport::State state() const {
    using State = ApplicationReport::State;
    if (!has_passed_) return State::starting;
    return is_in_doubt() ? State::unhealthy : State::running;
  }

 private:
  static constexpr std::chrono::seconds kDoubtTime{5};
  static constexpr std::chrono::seconds kMaxFailingTime{15};
  // It may be migrating its data.
  static constexpr std::chrono::minutes kMaxStartTime{15};

  bool has_passed_ = false;
  Millis healthy_for_{0};
  Millis failing_for_{0};
};

}  // namespace quorate::child
