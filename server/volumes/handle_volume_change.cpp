// POST /v1/volumes/{name}/move and /v1/volumes/{name}/restore
#include <algorithm>
#include <utility>

#include "base/json/json_tree.hpp"
#include "base/util/error_reason.hpp"
#include "server/api/admin/database_arguments.hpp"
#include "server/api/mount_list.hpp"
#include "server/mounts/mount_requests.hpp"
#include "server/volumes/named_volume.hpp"
#include "server/volumes/restore_report.hpp"
#include "server/volumes/volume_access.hpp"
#include "server/volumes/volume_handlers.hpp"
#include "server/volumes/volume_restore.hpp"

namespace quorate {
namespace {

// Returns 0 if any standby will do.
Result<MountId> decode_successor(const HttpRequest& request, const JsonLimits& limits) {
  std::optional<std::string> to;
  const Result<void> decoded =
      decode_body(request.body.empty() ? "{}" : request.body, limits, {{"to", to, expect_string}});
  if (!decoded) return fail(decoded);
  return to ? parse_mount_id(*to, "/to") : 0;
}

Result<BackupMoment> decode_restore_point(const HttpRequest& request, const JsonLimits& limits) {
  std::optional<BackupMoment> at;
  const Result<void> decoded = decode_body(request.body.empty() ? "{}" : request.body, limits,
                                           {{"at", at, expect_point_in_time}});
  if (!decoded) return fail(decoded);
  if (at) return *at;
  const JsonPointer root;
  return malformed(root.at("at"), "is required.");
}

std::unexpected<Error> refuse_move(const std::string& why) {
  return fail(ErrorCode::precondition_failed, ErrorReason::volume_not_ready,
              why + " Nothing has moved.");
}

Result<void> check_can_move(const volume::VolumeState& state, const std::vector<MountReport>& hosts,
                            MountId successor) {
  if (state.is_importing) return refuse_move("The volume is being imported.");
  if (state.owner.mount == 0) return refuse_move("The volume has no owner.");
  if (std::ranges::count(hosts, volume::kRestoreDirectory, &MountReport::directory) != 0)
    return refuse_move("The volume is being restored.");
  const MountReport* unready = nullptr;
  for (const MountReport& host : hosts) {
    if (host.mode != "standby" || is_silent(host) || (successor != 0 && host.id != successor))
      continue;
    if (host.lag_ms < kMaxSuccessorLagMs && host.problem.empty()) return {};
    unready = &host;
  }
  if (unready == nullptr)
    return refuse_move(successor == 0 ? "The volume has no standby."
                                      : "The volume has no standby with that id.");
  return refuse_move(
      "The standby on " + unready->host +
      (unready->problem.empty() ? " is still catching up." : " is not ready. " + unready->problem));
}

}  // namespace

HandlerResult post_volume_move(const ClusterServices& services, const HttpRequest& request) {
  const Result<MountId> successor = decode_successor(request, services.limits.json);
  if (!successor) co_return fail(successor);
  Result<std::string> name = database_in_path(services, request);
  const auto found = co_await volume::find_named_volume(services, request, std::move(name));
  if (!found) co_return fail(found);
  const ServedDatabase& served = *found->served;
  const Result<MountList> reports = co_await served.entry.find_mount(0, found->options.deadline);
  if (!reports) co_return fail(reports);
  if (auto possible =
          check_can_move(found->state, reports_of(*reports, served.access.id), *successor);
      !possible)
    co_return fail(possible);
  std::vector<volume::VolumeStep> steps;
  if (*successor != 0) steps.push_back({volume::SuccessorStep{.mount = *successor}});
  steps.push_back({volume::MoveStep{.mount = found->state.owner.mount}});
  volume::VolumeAccess access(served, found->options);
  for (const volume::VolumeStep& step : steps) {
    const Result<volume::StepOutcome> outcome = co_await access.run(step);
    if (!outcome) co_return fail(outcome);
    if (outcome->verdict != volume::StepOutcome::Verdict::done)
      co_return refuse_move("The volume's hosts have just changed.");
  }
  co_return HttpResponse{.status = 204};
}

HandlerResult post_volume_restore(const ClusterServices& services, const HttpRequest& request) {
  const Result<BackupMoment> at = decode_restore_point(request, services.limits.json);
  if (!at) co_return fail(at);
  Result<std::string> name = database_in_path(services, request);
  const auto found = co_await volume::find_named_volume(services, request, std::move(name));
  if (!found) co_return fail(found);
  // If it ended with its client, the application could stay down for the whole lease.
  HttpRequest steady = request;
  steady.context.is_abandoned = nullptr;
  const Result<volume::RestoredVolume> restored =
      co_await volume::restore_to_moment(services, steady, *found, *at);
  if (!restored) co_return fail(restored);
  co_return HttpResponse{
      .index = restored->index,
      .body = to_text(JsonTree{{"index", restored->index}, {"fork", restored->fork}})};
}

}  // namespace quorate
