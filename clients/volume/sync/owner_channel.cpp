#include "clients/volume/sync/owner_channel.hpp"

#include <algorithm>

#include "base/util/waiting.hpp"
#include "clients/volume/sync/link_faults.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

// Each of two commits may wait for the other, if a late copy or a new leader has made one of their
// responses untrue.
constexpr std::chrono::milliseconds kMaxNeighbourWait{250};

std::unexpected<ShippingFailure> lost_ownership(std::string message) {
  return std::unexpected(ShippingFailure{
      .is_volume_lost = true, .error = {ErrorCode::precondition_failed, std::move(message)}});
}

std::unexpected<ShippingFailure> final_failure(const Error& error) {
  return std::unexpected(ShippingFailure{.error = error});
}

OwnerChannel::OrFailure<bool> skip_unless_final(const Error& error) {
  if (is_final(error)) return final_failure(error);
  return false;
}

template <typename Request>
auto outlast_faults(const std::stop_token& stop, const Request& request) {
  LinkFaults faults;
  while (true) {
    auto result = request();
    if (result) faults.end();
    if (result || is_final(result.error()) ||
        !sleep_unless_stopped(stop, faults.pause_after(result.error())))
      return result;
  }
}

}  // namespace

CommitStep OwnerChannel::prepare(std::vector<Change> changes, bool ends_import) {
  const MutexLock lock(mutex_);
  CommitStep step{.epoch = epoch_,
                  .mount = mount_,
                  .version = prepared_,
                  .ends_import = ends_import,
                  .changes = std::move(changes)};
  prepared_ = step.version_after();
  return step;
}

OwnerChannel::OrFailure<void> OwnerChannel::commit(CommitStep prepared) {
  const std::uint64_t before = prepared.version;
  const std::uint64_t after = prepared.version_after();
  const VolumeStep step{std::move(prepared)};
  while (!is_confirmed(after)) {
    const bool may_be_early = !is_confirmed(before);
    const Result<StepOutcome> outcome =
        outlast_faults(stop_.get_token(), [&] { return link_.try_step(step); });
    if (!outcome) return final_failure(outcome.error());
    if (auto accepted = accept(outcome->state, outcome->has_garbage); !accepted) return accepted;
    const std::uint64_t found = outcome->state.version;
    const bool is_early = may_be_early && found < before;
    const MutexLock lock(mutex_);
    if (outcome->verdict == StepOutcome::Verdict::done ||
        (is_early && !obeys(VolumeRule::resend_early_commit))) {
      confirmed_ = std::max(confirmed_, after);
      confirmation_.notify_all();
    }
    if (confirmed_ >= after) break;
    // The cluster recognises a repetition only of its last commit, whose response then decides.
    const bool is_superseded = found > after && found <= prepared_;
    if (!is_early && !is_superseded)
      return lost_ownership("The volume has changes that this host did not make.");
    const std::uint64_t awaited = is_early ? before : after;
    const SteadyTime deadline = SteadyTime::clock::now() + kMaxNeighbourWait;
    while (confirmed_ < awaited && !stop_.stop_requested() &&
           confirmation_.wait_until(mutex_, deadline))
      continue;
    if (stop_.stop_requested())
      return final_failure({ErrorCode::shutting_down, "The host is stopping."});
  }
  return {};
}

void OwnerChannel::cancel() {
  stop_.request_stop();
  const MutexLock lock(mutex_);
  confirmation_.notify_all();
}

bool OwnerChannel::is_confirmed(std::uint64_t version) const {
  const MutexLock lock(mutex_);
  return confirmed_ >= version;
}

OwnerChannel::OrFailure<std::vector<Change>> OwnerChannel::fetch(
    const std::vector<BlockPlace>& wanted) {
  Result<VolumeReply> reply =
      outlast_faults(stop_.get_token(), [&] { return link_.try_query({BlocksQuery{wanted}}); });
  if (!reply) return final_failure(reply.error());
  if (const auto accepted = accept(reply->state); !accepted)
    return std::unexpected(accepted.error());
  return std::move(reply->changes);
}

OwnerChannel::OrFailure<bool> OwnerChannel::tidy() {
  OrFailure<void> accepted;
  if (has_garbage()) {
    const Result<StepOutcome> outcome = link_.try_step({CollectStep{}});
    if (!outcome) return skip_unless_final(outcome.error());
    accepted = accept(outcome->state, outcome->has_garbage);
  } else {
    const Result<VolumeReply> reply = link_.try_query({StateQuery{}});
    if (!reply) return skip_unless_final(reply.error());
    accepted = accept(reply->state);
  }
  if (!accepted) return std::unexpected(accepted.error());
  return has_garbage();
}

OwnerChannel::OrFailure<void> OwnerChannel::accept(const VolumeState& state,
                                                   std::optional<bool> has_garbage) {
  if (state.epoch != epoch_) return lost_ownership("The volume was restored.");
  if (state.owner.mount != mount_) return lost_ownership("This host no longer owns the volume.");
  const MutexLock lock(mutex_);
  // Responses can overtake each other.
  if (state.version < state_.version) return {};
  state_ = state;
  has_garbage_ = has_garbage.value_or(has_garbage_);
  return {};
}

VolumeState OwnerChannel::state() const {
  const MutexLock lock(mutex_);
  return state_;
}

bool OwnerChannel::has_garbage() const {
  const MutexLock lock(mutex_);
  return has_garbage_;
}

}  // namespace quorate::volume
