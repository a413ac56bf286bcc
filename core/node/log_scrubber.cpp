#include "core/node/log_scrubber.hpp"

#include <algorithm>
#include <utility>

#include "core/storage/backed_up.hpp"

namespace quorate {
namespace {

// Between two parts, so that the log's writes come first.
constexpr std::int64_t kScrubPauseUs = 10'000;
// How long a leader keeps the sound entries beside the damage for a follower or the backup.
constexpr std::int64_t kKeepDamagedUs = 10'000'000;

}  // namespace

void LogScrubber::start() {
  if (std::exchange(is_checking_, true)) return;
  log_thread_.post([this] { check_from(0, 0); });
}

void LogScrubber::check_from(std::uint64_t place, Index damaged_through) {
  if (node_.is_stopped()) return;
  const Result<LogCheck> part = log_.check(place);
  if (!part) return node_.post([this, error = part.error()] { health_.go_down(error); });
  damaged_through = std::max(damaged_through, part->damaged_through);
  if (part->next) {
    log_thread_.post_at(
        log_thread_.now_us() + kScrubPauseUs,
        [this, next = *part->next, damaged_through] { check_from(next, damaged_through); });
    return;
  }
  node_.post([this, damaged_through] {
    is_checking_ = false;
    if (damaged_through == 0) return;
    if (std::exchange(damaged_through_, damaged_through) == 0) found_us_ = node_.now_us();
    compactor_.hurry();
    health_.explain(NodeHealth::Topic::log, "Its log is damaged. The entries up to " +
                                                std::to_string(damaged_through) +
                                                " are removed once its database has them.");
  });
}

bool LogScrubber::is_needed_by_others() const {
  const auto lacks_them = [this](const auto& peer) { return peer.second.match < damaged_through_; };
  return cluster_.leads && (backed_up_to() < damaged_through_ ||
                            std::ranges::any_of(driver_.view().peers, lacks_them));
}

void LogScrubber::maintain(std::int64_t now_us) {
  if (damaged_through_ == 0 || !health_.is_running()) return;
  const LogAnchor::Status anchor = lanes_.anchor().status();
  if (anchor.durable < damaged_through_ && anchor.stored_index >= damaged_through_)
    lanes_.anchor().checkpoint();
  if (lanes_.durable() < damaged_through_) return;
  if (now_us - found_us_ < kKeepDamagedUs && is_needed_by_others()) return;
  driver_.compact(std::exchange(damaged_through_, 0));
  health_.explain(NodeHealth::Topic::log, "");
}

}  // namespace quorate
