#include "clients/volume/copy/volume_hold.hpp"

namespace quorate::volume {

VolumeHold::~VolumeHold() {
  if (has_taken_) {
    [[maybe_unused]] const Result<StepOutcome> released = link_.step({ReleaseStep{.mount = id()}});
  }
  lease_.leave();
}

Result<void> VolumeHold::start(const std::string& purpose) {
  return lease_.start([this, purpose] {
    return MountReport{.directory = purpose,
                       .mode = has_taken_ ? "exclusive" : "standby",
                       .volume = link_.direct().address().id};
  });
}

Result<VolumeState> VolumeHold::try_take() {
  const Result<StepOutcome> outcome = link_.step({TakeStep{.owner = lease_.owner()}});
  if (!outcome) return fail(outcome);
  has_taken_ = owns(outcome->state);
  return outcome->state;
}

}  // namespace quorate::volume
