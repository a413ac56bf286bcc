#include "server/volumes/volume_restore.hpp"

#include <utility>

#include "base/util/error_reason.hpp"
#include "engines/sqlite/volumes/volume_schema.hpp"
#include "server/api/admin/base_installation.hpp"
#include "server/api/admin/database_creation.hpp"
#include "server/volumes/restore_hold.hpp"

namespace quorate::volume {
namespace {

using boost::asio::awaitable;

awaitable<Result<PendingBase>> read_past_volume(const ClusterServices& services,
                                                const HttpRequest& request,
                                                const NamedVolume& volume,
                                                const BackupMoment& moment) {
  std::optional<PendingBase::Writer> copy =
      writer_of_past(services, {.name = volume.served->name, .moment = moment});
  if (!copy) {
    co_return fail(ErrorCode::precondition_failed, ErrorReason::volume_not_ready,
                   "A restore requires a continuous backup, which is not set up, or is paused. "
                   "`quorate config set backup-to DIR` starts it.");
  }
  Result<PendingBase> base =
      PendingBase::for_restore(services.process, request, {.max_bytes = volume.state.max_bytes});
  if (!base) co_return base;
  PendingBase::Writer write = [copy = std::move(*copy)](const std::filesystem::path& target) {
    Result<void> copied = copy(target);
    if (!copied) return copied;
    Result<void> complete = check_complete_volume(target);
    if (complete || complete.error().code != ErrorCode::precondition_failed) return complete;
    return Result<void>(fail(ErrorCode::precondition_failed, ErrorReason::volume_not_ready,
                             "That point cannot be restored. " + complete.error().message));
  };
  if (auto made = co_await base->make(std::move(write)); !made) co_return fail(made);
  co_return base;
}

// Returns the name of the fork.
awaitable<Result<std::string>> hold_and_fork(const ClusterServices& services,
                                             const HttpRequest& request, const std::string& name,
                                             RestoreHold& hold) {
  if (auto taken = co_await hold.take(); !taken) co_return fail(taken);
  Result<std::string> fork = co_await fork_before_restore(services, request, name);
  if (!fork) co_return fork;
  Result<void> confirmed = co_await hold.confirm();
  if (confirmed) co_return fork;
  confirmed.error().message += " The fork " + *fork + " is left.";
  co_return fail(confirmed);
}

}  // namespace

awaitable<Result<RestoredVolume>> restore_to_moment(const ClusterServices& services,
                                                    const HttpRequest& request,
                                                    const NamedVolume& volume,
                                                    const BackupMoment& moment) {
  const ServedDatabase& served = *volume.served;
  if (volume.state.is_importing)
    co_return fail(ErrorCode::precondition_failed, ErrorReason::volume_not_ready,
                   "The volume is being imported.");
  const RequestSlot turn(served.restores, 1);
  if (!turn.is_acquired())
    co_return fail(ErrorCode::overloaded, "A restore is already in progress.");
  if (auto possible = co_await check_has_copies(services); !possible) co_return fail(possible);
  Result<PendingBase> past = co_await read_past_volume(services, request, volume, moment);
  if (!past) co_return fail(past);
  RestoreHold hold(services, request, served);
  Result<std::string> fork = co_await hold_and_fork(services, request, served.name, hold);
  if (!fork) {
    co_await hold.end();
    fork.error().outcome = Outcome::not_applied;
    fork.error().message += " Nothing was restored.";
    co_return fail(fork);
  }
  const std::string kept = " The former files are in the volume " + *fork + ".";
  Result<std::uint64_t> index = co_await install_base(served, request, *past);
  if (!index) {
    // Otherwise the restore may still take effect, so the hosts wait for the lease.
    if (index.error().outcome == Outcome::not_applied) co_await hold.end();
    index.error().message += kept;
    co_return fail(index);
  }
  Result<bool> has_held = co_await hold.is_still_owner();
  co_await hold.end();
  if (has_held.value_or(false)) co_return RestoredVolume{.index = *index, .fork = std::move(*fork)};
  Result<RestoredVolume> doubtful =
      fail(ErrorCode::precondition_failed, ErrorReason::volume_not_ready,
           "The volume is restored, but a host may have taken it meanwhile." + kept +
               " It may lack that host's writes, which the continuous backup has.");
  doubtful.error().outcome = Outcome::applied;
  co_return doubtful;
}

}  // namespace quorate::volume
