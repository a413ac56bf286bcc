#include "server/volumes/restore_hold.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/ip/host_name.hpp>
#include <tuple>

#include "base/util/error_reason.hpp"
#include "base/util/random_number.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/mount_list.hpp"
#include "server/http/async_waiting.hpp"
#include "server/volumes/restore_report.hpp"
#include "server/volumes/volume_access.hpp"

namespace quorate::volume {
namespace {

using boost::asio::awaitable;

constexpr std::chrono::milliseconds kHoldReportPause{400};
constexpr std::chrono::seconds kHoldReportTime{5};
constexpr std::chrono::minutes kHoldTakePatience{5};
constexpr std::chrono::milliseconds kHoldTakePause{20};
constexpr std::chrono::seconds kHoldStepPatience{30};
constexpr std::chrono::milliseconds kHoldRetryPause{100};

}  // namespace

RestoreHold::RestoreHold(const ClusterServices& services, const HttpRequest& request,
                         const ServedDatabase& served)
    : services_(services), request_(request), served_(served), lease_(std::make_shared<Lease>()) {
  boost::system::error_code ignored;
  lease_->report = {.id = random_number() | 1U,
                    .user = request.context.user,
                    .host = boost::asio::ip::host_name(ignored),
                    .directory = kRestoreDirectory,
                    .mode = "standby",
                    .volume = served.access.id};
}

awaitable<void> RestoreHold::renew(const ClusterServices& services, std::shared_ptr<Lease> lease) {
  while (true) {
    co_await async_sleep(kHoldReportPause);
    if (lease->is_over) co_return;
    const MountsCall call{.report = lease->report};
    lease->is_reporting = true;
    std::ignore = co_await call_mounts(services, call, kHoldReportTime);
    lease->is_reporting = false;
  }
}

awaitable<Result<StepOutcome>> RestoreHold::run(VolumeStep step) {
  const Deadline end = deadline_after(kHoldStepPatience);
  while (true) {
    VolumeAccess access(served_, {.deadline = deadline_after(services_.limits.core.default_timeout),
                                  .context = request_.context});
    Result<StepOutcome> outcome = co_await access.run(step);
    if (outcome || !is_server_failure(outcome.error().code) || services_.process.stopping ||
        Deadline::clock::now() >= end)
      co_return outcome;
    co_await async_sleep(kHoldRetryPause);
  }
}

awaitable<Result<void>> RestoreHold::take() {
  const MountsCall first{.report = lease_->report};
  if (auto heard = co_await call_mounts(services_, first, kHoldReportTime); !heard)
    co_return fail(heard);
  const auto strand = co_await boost::asio::this_coro::executor;
  boost::asio::co_spawn(strand, renew(services_, lease_), boost::asio::detached);
  const VolumeStep taking{
      TakeStep{.owner = {.mount = id(), .lease_ms = kLongestLeaseMs, .host = lease_->report.host}}};
  const VolumeStep succeeding{SuccessorStep{.mount = id()}};
  const Deadline end = deadline_after(kHoldTakePatience);
  while (Deadline::clock::now() < end && !services_.process.stopping) {
    const Result<StepOutcome> outcome = co_await run(taking);
    if (!outcome) co_return fail(outcome);
    const VolumeState& state = outcome->state;
    if (state.owner.mount == id()) {
      taken_ = state;
      lease_->report.mode = "exclusive";
      co_return Result<void>();
    }
    if (!state.is_move_requested) {
      // If the leader forgets that, a standby may be faster, and is asked next.
      std::ignore = co_await run(succeeding);
      const VolumeStep moving{MoveStep{.mount = state.owner.mount}};
      if (auto asked = co_await run(moving); !asked) co_return fail(asked);
    }
    co_await async_sleep(kHoldTakePause);
  }
  if (services_.process.stopping)
    co_return fail(ErrorCode::shutting_down,
                   "This server is stopping. The application may still be restarted.");
  co_return fail(ErrorCode::precondition_failed, ErrorReason::volume_not_ready,
                 "The owner has not left the volume.");
}

awaitable<Result<void>> RestoreHold::confirm() {
  const VolumeStep commit{
      CommitStep{.epoch = taken_.epoch, .mount = id(), .version = taken_.version}};
  const Result<StepOutcome> outcome = co_await run(commit);
  if (!outcome) co_return fail(outcome);
  if (outcome->verdict == StepOutcome::Verdict::done) co_return Result<void>();
  co_return fail(ErrorCode::precondition_failed, ErrorReason::volume_not_ready,
                 "A host took the volume.");
}

awaitable<Result<bool>> RestoreHold::is_still_owner() {
  const VolumeStep probe{TakeStep{.owner = {.mount = id()}, .is_probe = true}};
  const Result<StepOutcome> outcome = co_await run(probe);
  if (!outcome) co_return fail(outcome);
  co_return outcome->state.owner.mount == id();
}

awaitable<void> RestoreHold::end() {
  const VolumeStep release{ReleaseStep{.mount = id()}};
  std::ignore = co_await run(release);
  lease_->is_over = true;
  // Otherwise, that report could overtake the last.
  while (lease_->is_reporting) co_await async_sleep(kHoldTakePause);
  lease_->report.is_leaving = true;
  const MountsCall last{.report = lease_->report};
  std::ignore = co_await call_mounts(services_, last, kHoldReportTime);
}

}  // namespace quorate::volume
