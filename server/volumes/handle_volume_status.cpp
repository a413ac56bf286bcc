// GET /v1/volume and /v1/volumes
#include <algorithm>
#include <map>
#include <utility>

#include "base/json/json_tree.hpp"
#include "core/volumes/volume_results.hpp"
#include "protocol/reports/application_json.hpp"
#include "server/api/admin/cluster_json.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/mount_list.hpp"
#include "server/backup/format/backup_catalog.hpp"
#include "server/settings/volume_options.hpp"
#include "server/volumes/volume_handlers.hpp"
#include "server/volumes/volume_verdict.hpp"

namespace quorate {
namespace {

JsonTree volume_host_json(const MountReport& host) {
  JsonTree json{{"id", database_id_text(host.id)},
                {"host", host.host},
                {"directory", host.directory},
                {"lag_ms", host.lag_ms},
                {"is_silent", is_silent(host)}};
  add_application(json, host.application);
  add_projects(json, host.projects);
  if (!host.address.empty()) json["address"] = host.address;
  if (!host.problem.empty()) json["problem"] = host.problem;
  return json;
}

// Newest first.
JsonTree exits_json(const volume::VolumeStatus& status) {
  std::multimap<std::int64_t, JsonTree, std::greater<>> by_time;
  const auto add = [&by_time](const MountReport& host) {
    for (const ApplicationExit& each : host.exits) {
      by_time.emplace(each.at_ms, JsonTree{{"time", quorate::time_text(each.at_ms)},
                                           {"host", host.host},
                                           {"directory", host.directory},
                                           {"exit_code", each.exit_code},
                                           {"cause", each.cause}});
    }
  };
  if (status.owner) add(*status.owner);
  std::ranges::for_each(status.standbys, add);
  std::ranges::for_each(status.failed_hosts, add);
  JsonTree exits = JsonTree::array();
  for (auto& [at_ms, each] : by_time) exits.push_back(std::move(each));
  return exits;
}

JsonTree volume_json(const volume::VolumeStatus& status, const Cluster& cluster) {
  JsonTree json{{"name", status.name}, {"id", database_id_text(status.id)}};
  json["health"] = to_json(volume::judge_volume(status));
  if (!status.state) {
    json["error"] = status.state.error().message;
    return json;
  }
  const volume::VolumeState& state = *status.state;
  json["files"] = state.files;
  json["bytes"] = state.bytes;
  json["max_bytes"] = state.max_bytes == 0 ? JsonTree() : JsonTree(state.max_bytes);
  json["version"] = state.version;
  json["is_importing"] = state.is_importing;
  json["is_move_requested"] = state.is_move_requested;
  json["owner"] = status.owner ? volume_host_json(*status.owner) : JsonTree();
  json["standbys"] = JsonTree::array();
  for (const MountReport& host : status.standbys)
    json["standbys"].push_back(volume_host_json(host));
  json["warnings"] = volume::volume_warnings(status);
  json["exits"] = exits_json(status);
  if (JsonTree options = known_volume_options(cluster, status.name); !options.is_null())
    json["options"] = std::move(options);
  return json;
}

}  // namespace

HandlerResult get_volume(const ServedDatabase& served, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {}); !known) co_return fail(known);
  const WriteOptions options = default_options(served.limits.core, request);
  const Result<MountList> reports = co_await served.entry.find_mount(0, options.deadline);
  if (!reports) co_return fail(reports);
  const volume::VolumeStatus status =
      co_await volume::read_volume_status(served, *reports, options);
  if (!status.state) co_return fail(status.state);
  co_return HttpResponse{.body = to_text(volume_json(status, served.process.cluster))};
}

HandlerResult get_volumes(const ClusterServices& services, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"after"}); !known) co_return fail(known);
  const std::string* const given = request.find_query("after");
  const std::string after = given == nullptr ? "" : *given;
  const Result<volume::VolumeStatusPage> page =
      co_await volume::list_volume_statuses(services, after, services.limits.core.default_timeout);
  if (!page) co_return fail(page);
  JsonTree body{{"volumes", JsonTree::array()},
                {"next", page->has_more ? JsonTree(page->volumes.back().name) : JsonTree()}};
  for (const volume::VolumeStatus& status : page->volumes)
    body["volumes"].push_back(volume_json(status, services.process.cluster));
  co_return HttpResponse{.body = to_text(body)};
}

}  // namespace quorate
