#include "server/volumes/volume_status.hpp"

#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/mount_list.hpp"
#include "server/http/await_result.hpp"
#include "server/volumes/volume_access.hpp"

namespace quorate::volume {

boost::asio::awaitable<VolumeStatus> read_volume_status(const ServedDatabase& served,
                                                        const MountList& reports,
                                                        WriteOptions options) {
  VolumeAccess access(served, std::move(options));
  Result<VolumeState> state = co_await access.read_state();
  VolumeStatus status{.name = served.name, .id = served.access.id, .state = std::move(state)};
  if (!status.state) co_return status;
  const PageOwner& owner = status.state->owner;
  // Without a report, nothing says that it runs, however new the leader is.
  if (owner.mount != 0)
    status.owner =
        MountReport{.id = owner.mount, .host = owner.host, .silent_ms = kSilentMountMs + 1};
  for (MountReport& host : reports_of(reports, status.id)) {
    if (host.id == owner.mount) {
      status.owner = std::move(host);
    } else if (host.mode == "standby") {
      status.standbys.push_back(std::move(host));
    }
  }
  for (const MountReport& host : reports.mounts) {
    if (host.volume == status.id && host.is_of_failed_host()) status.failed_hosts.push_back(host);
  }
  co_return status;
}

boost::asio::awaitable<Result<VolumeStatusPage>> list_volume_statuses(
    const ClusterServices& services, std::string after, std::chrono::milliseconds time) {
  constexpr std::uint32_t kMaxVolumesInPage = 100;
  const Result<DatabaseDirectory*> directory = services.databases.directory();
  if (!directory) co_return fail(directory);
  const WriteOptions options{.deadline = deadline_after(time)};
  const DatabaseFilter filter{.after = after, .limit = kMaxVolumesInPage, .only_volumes = true};
  const Result<DatabasePage> listed =
      co_await await_call(**directory, &DatabaseDirectory::list_databases, filter, options);
  if (!listed) co_return fail(listed);
  if (listed->databases.empty()) co_return VolumeStatusPage();
  const Result<MountList> reports = co_await call_mounts(services, {}, time);
  if (!reports) co_return fail(reports);
  VolumeStatusPage page{.volumes = {}, .has_more = listed->has_more};
  for (const DatabaseInfo& info : listed->databases) {
    const ServedDatabases::Handle served = services.databases.serve(info);
    VolumeStatus status = co_await read_volume_status(*served, *reports, options);
    page.volumes.push_back(std::move(status));
  }
  co_return page;
}

}  // namespace quorate::volume
