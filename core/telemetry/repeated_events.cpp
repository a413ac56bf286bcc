#include "core/telemetry/repeated_events.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxEvents = 10'000;
constexpr unsigned kMaxFresh = 300;

bool is_power_of_ten(unsigned number) {
  while (number % 10 == 0) number /= 10;
  return number == 1;
}

}  // namespace

unsigned RepeatedEvents::note(const std::string& what, std::chrono::seconds time) {
  const auto now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  if (events_.size() >= kMaxEvents)
    std::erase_if(events_, [now](const auto& each) { return each.second.until <= now; });
  if (events_.size() >= kMaxEvents) events_.clear();
  if (minute_ends_ <= now) {
    fresh_ = 0;
    minute_ends_ = now + std::chrono::minutes(1);
  }
  const auto known = events_.find(what);
  const bool is_fresh = known == events_.end() || known->second.until <= now;
  const bool is_one_of_many = is_fresh && ++fresh_ > kMaxFresh;
  Event& event = events_[is_one_of_many ? std::string() : what];
  if (event.until <= now) event = {.until = now + time};
  ++event.times;
  return is_power_of_ten(event.times) ? event.times : 0;
}

}  // namespace quorate
