// Tells whether a follower may have missed that the nodes' files were put back from a copy. The
// epoch stays the same then, and the version soon passes the follower's again. But only a new owner
// can continue from there, and that takes longer than the pause between two queries.
//
// Threads: one at a time.
#pragma once

#include <chrono>
#include <optional>

#include "clients/child/lease_clock.hpp"
#include "protocol/volumes/volume_state.hpp"

namespace quorate::volume {

class HistoryWatch {
 public:
  void note_query() { asked_at_ = child::since_boot(); }
  void note_failure() { has_failed_ = true; }

  // Takes the state in the last query's reply. Returns true if it may not follow from the former.
  bool note_reply(const VolumeState& state) {
    const bool was_blind = has_failed_ || child::since_boot() > last_asked_at_ + kMaxUnwatchedTime;
    const bool has_had_new_owner =
        last_ && (state.owner.mount != last_->owner.mount ||
                  (state.owner.mount == 0 && state.version != last_->version));
    last_ = state;
    last_asked_at_ = asked_at_;
    has_failed_ = false;
    return was_blind && has_had_new_owner;
  }

 private:
  static constexpr std::chrono::seconds kMaxUnwatchedTime{1};

  std::optional<VolumeState> last_;
  std::chrono::milliseconds asked_at_{0};
  std::chrono::milliseconds last_asked_at_{0};
  bool has_failed_ = false;
};

}  // namespace quorate::volume
