#include "clients/volume/host/standby.hpp"

#include <algorithm>
#include <utility>

#include "base/util/waiting.hpp"

namespace quorate::volume {
namespace {

constexpr fuse::Millis kStandbyPause{125};
// Each round costs the leader two reads, so those of an idle volume are further apart.
constexpr fuse::Millis kIdleStandbyPause{750};
constexpr fuse::Millis kIdleTime{3'000};
constexpr fuse::Millis kYieldTime{5'000};
// After this long without the cluster, the shortest lease may have lapsed through no fault of its
// owner, who then gets some time to renew it.
constexpr fuse::Millis kOutageTime{1'200};
constexpr fuse::Millis kGraceTime{3'000};

}  // namespace

Standby::Standby(HostParts host, Follower& follower, const StandbyOptions& options)
    : host_(host),
      follower_(follower),
      check_host_(options.check_host),
      holds_back_(options.holds_back),
      checked_at_(options.started_at),
      yields_until_(options.yields ? fuse::Clock::now() + kYieldTime : SteadyTime()),
      due_at_(fuse::Clock::now() + kStandbyPause) {}

Result<bool> Standby::wait_for_volume() {
  while (!host_.application.poll_stop_request()) {
    if (auto able = check_host_(); !able) return fail(able);
    const Result<bool> is_current = follower_.advance();
    if (!is_current) return is_current;
    note_outage();
    if (!*is_current) {
      if (lag() > kOutageTime && !has_announced_)
        host_.application.announce("Standing by. The cache is catching up.");
      continue;
    }
    const VolumeState state = follower_.progress().state;
    const fuse::Millis pause = pause_after(state);
    due_at_ = fuse::Clock::now() + pause;
    // This also finds a takeover whose response was lost.
    if (state.owner.mount == host_.lease.owner().mount) {
      if (!state.is_importing) return true;
      release_volume(host_);
    }
    const Result<bool> is_taken = try_to_take(state);
    if (!is_taken || (*is_taken && !obeys(VolumeRule::catch_up_first))) return is_taken;
    if (*is_taken) continue;
    announce(state);
    poll_until(fuse::Clock::now() + pause, kStandbyPause,
               [this] { return host_.application.poll_stop_request(); });
  }
  return false;
}

fuse::Millis Standby::pause_after(const VolumeState& state) {
  const SteadyTime now = fuse::Clock::now();
  if (std::exchange(version_, state.version) != state.version || state.owner.mount == 0 ||
      state.is_move_requested || now < grace_until_)
    busy_at_ = now;
  return now < busy_at_ + kIdleTime ? kStandbyPause : kIdleStandbyPause;
}

fuse::Millis Standby::lag() const {
  const SteadyTime due = due_at_;
  return std::max(std::chrono::floor<fuse::Millis>(fuse::Clock::now() - due), fuse::Millis(0));
}

Result<bool> Standby::try_to_take(const VolumeState& state) {
  if (state.is_importing || !host_.lease.is_valid()) return false;
  if (state.owner.mount == 0) return fuse::Clock::now() < yields_until_ ? false : send_take(false);
  yields_until_ = {};
  // A real attempt could wait out an outage in a paused node, and get there before the owner.
  const Result<bool> has_lapsed = send_take(true);
  if (!has_lapsed || !*has_lapsed) return has_lapsed;
  note_outage();
  return fuse::Clock::now() < grace_until_ ? false : send_take(false);
}

Result<bool> Standby::send_take(bool is_probe) {
  if (!is_probe && holds_back_()) return false;
  if (!is_probe) may_own_ = true;
  const Result<StepOutcome> outcome =
      host_.link.try_step({TakeStep{.owner = host_.lease.owner(), .is_probe = is_probe}});
  if (!outcome && is_final(outcome.error())) return fail(outcome);
  return outcome && outcome->verdict == StepOutcome::Verdict::done;
}

void Standby::note_outage() {
  const SteadyTime now = fuse::Clock::now();
  if (now > std::min(checked_at_, host_.lease.heard_at()) + kOutageTime)
    grace_until_ = now + kGraceTime;
  checked_at_ = now;
}

void Standby::announce(const VolumeState& state) {
  std::string reason = "The volume has no owner.";
  if (state.is_importing) {
    reason =
        "The volume's import is unfinished. If it was interrupted, repeat it with --import on the "
        "host that has the files.";
  } else if (state.owner.mount != 0) {
    reason = "The volume's owner is on " + state.owner.host + ".";
  }
  host_.application.announce("Standing by. " + reason);
  has_announced_ = true;
}

}  // namespace quorate::volume
