// GET /v1/mounts and PUT /v1/mounts/{id}
#include <utility>

#include "base/json/json_tree.hpp"
#include "server/api/admin/database_viewer.hpp"
#include "server/api/cluster_services.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/mount_list.hpp"
#include "server/mounts/mount_handlers.hpp"
#include "server/mounts/report_decoding.hpp"

namespace quorate {
namespace {

JsonTree mount_json(const MountReport& mount) {
  return {{"id", database_id_text(mount.id)},
          {"user", mount.user.empty() ? JsonTree() : JsonTree(mount.user)},
          {"host", mount.host},
          {"directory", mount.directory},
          {"mode", mount.mode},
          {"databases", mount.databases},
          {"lag_ms", mount.lag_ms},
          {"locks", mount.locks},
          {"is_silent", is_silent(mount)},
          {"silent_ms", mount.silent_ms}};
}

// A false standby would silence the alert of another tenant's volume, and a false failure would
// raise it. An owner needs no such check, because the volume names it.
boost::asio::awaitable<Result<void>> check_may_host(const ClusterServices& services,
                                                    const HttpRequest& request,
                                                    const MountReport& report) {
  const Result<DatabaseDirectory*> directory = services.databases.directory();
  if (!directory) co_return fail(directory);
  const Result<DatabaseViewer> viewer = co_await DatabaseViewer::of(services, request);
  if (!viewer) co_return fail(viewer);
  const DatabaseInfo info =
      (*directory)->known_database(report.volume).value_or(DatabaseInfo{.id = report.volume});
  if (!viewer->sees(info))
    co_return fail(ErrorCode::not_permitted, "A standby requires a role in its volume.");
  if (report.is_of_failed_host() && !viewer->administers(info))
    co_return fail(ErrorCode::not_permitted, "Only an admin of a volume may report its failure.");
  co_return Result<void>();
}

}  // namespace

HandlerResult get_mounts(const ClusterServices& services, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {}); !known) co_return fail(known);
  const Result<std::vector<MountReport>> list =
      co_await list_mounts(services, services.limits.core.default_timeout);
  if (!list) co_return fail(list);
  JsonTree mounts = JsonTree::array();
  for (const MountReport& mount : *list) mounts.push_back(mount_json(mount));
  co_return HttpResponse{.body = to_text({{"mounts", std::move(mounts)}})};
}

HandlerResult put_mount(const ClusterServices& services, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {}); !known) co_return fail(known);
  Result<MountReport> report = decode_mount_report(request);
  if (!report) co_return fail(report);
  if (report->volume != 0 && (report->mode == "standby" || report->is_of_failed_host())) {
    const Result<void> allowed = co_await check_may_host(services, request, *report);
    if (!allowed) co_return fail(allowed);
  }
  MountsCall call{.report = std::move(*report)};
  const Result<MountList> recorded =
      co_await call_mounts(services, std::move(call), services.limits.core.default_timeout);
  if (!recorded) co_return fail(recorded);
  const std::string& own = services.running.config().member.id;
  const bool leads = own.empty() || services.process.cluster.known_status().leader == own;
  co_return HttpResponse{.body = to_text({{"is_leader", leads}, {"accepts_projects", true}})};
}

}  // namespace quorate
