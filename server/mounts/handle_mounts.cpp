// GET /v1/mounts and PUT /v1/mounts/{id}
#include <algorithm>
#include <limits>
#include <utility>

#include "common/json/json_tree.hpp"
#include "core/pages/page_step.hpp"
#include "server/api/admin/database_viewer.hpp"
#include "server/api/cluster_services.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/mount_list.hpp"
#include "server/json/request_fields.hpp"
#include "server/mounts/mount_handlers.hpp"
#include "server/mounts/mount_requests.hpp"

namespace quorate {
namespace {

Result<std::uint32_t> expect_count(const JsonPointer& place, const JsonValue& value) {
  const Result<std::int64_t> count =
      expect_integer(place, value, 0, std::numeric_limits<std::uint32_t>::max());
  if (!count) return fail(count);
  return static_cast<std::uint32_t>(*count);
}

Result<std::vector<std::string>> expect_locks(const JsonPointer& place, JsonValue& value) {
  Result<std::vector<std::string>> names =
      expect_tables(place, value, kMostReportedLocks, "an array of names of databases");
  if (!names) return names;
  for (const std::string& name : *names) {
    if (auto valid = check_database_name(name); !valid) return fail(valid);
  }
  return names;
}

Result<DatabaseId> expect_volume_id(const JsonPointer& place, JsonValue& value) {
  const Result<std::string> text = expect_string(place, value);
  return text ? parse_mount_id(*text, "/volume") : fail(text);
}

Result<ApplicationReport::State> expect_application_state(const JsonPointer& place,
                                                          JsonValue& value) {
  const Result<std::string> name = expect_string(place, value);
  if (!name) return fail(name);
  const auto* const found = std::ranges::find(kApplicationStates, *name);
  if (found == kApplicationStates.end())
    return malformed(place, "must be none, starting, running, unhealthy or exited.");
  return static_cast<ApplicationReport::State>(found - kApplicationStates.begin());
}

Result<ApplicationReport> expect_application(const JsonPointer& place, JsonValue& value) {
  const Result<JsonValue::Object*> object = expect_object(place, value);
  if (!object) return fail(object);
  ApplicationReport application;
  std::int64_t exit_code = 0;
  std::optional<Error> error;
  for (auto& [name, field] : **object) {
    if (name == "state") {
      store(expect_application_state(place.at(name), field), application.state, error);
    } else if (name == "exit_code") {
      store(expect_integer(place.at(name), field, 0, UINT8_MAX), exit_code, error);
    } else if (name == "failures") {
      store(expect_count(place.at(name), field), application.failures, error);
    } else {
      return unknown_field(place, name, "state, exit_code, failures");
    }
  }
  if (error) return fail(std::move(*error));
  application.exit_code = static_cast<std::uint8_t>(exit_code);
  return application;
}

Result<MountReport> decode_mount_report(const HttpRequest& request) {
  // No setting may end a lease.
  const JsonLimits limits{.depth = 4, .values = 1'000};
  const Result<MountId> id = parse_mount_id(request.path_arguments.front(), "The id of a mount");
  if (!id) return fail(id);
  Result<JsonValue> json = read_json(request.body, limits);
  if (!json) return fail(json);
  const JsonPointer root;
  const Result<JsonValue::Object*> object = expect_object(root, *json);
  if (!object) return fail(object);
  MountReport report{.id = *id, .user = request.context.user};
  std::optional<Error> error;
  for (auto& [name, value] : **object) {
    const JsonPointer place = root.at(name);
    if (name == "host") {
      store(expect_label(place, value), report.host, error);
    } else if (name == "directory") {
      store(expect_label(place, value), report.directory, error);
    } else if (name == "mode") {
      store(expect_string(place, value), report.mode, error);
    } else if (name == "databases") {
      store(expect_count(place, value), report.databases, error);
    } else if (name == "lag_ms") {
      store(expect_count(place, value), report.lag_ms, error);
    } else if (name == "locks") {
      store(expect_locks(place, value), report.locks, error);
    } else if (name == "volume") {
      store(expect_volume_id(place, value), report.volume, error);
    } else if (name == "leaving") {
      store(expect_boolean(place, value), report.is_leaving, error);
    } else if (name == "application") {
      store(expect_application(place, value), report.application, error);
    } else if (name == "is_cache_full") {
      store(expect_boolean(place, value), report.is_cache_full, error);
    } else {
      return unknown_field(root, name,
                           "host, directory, mode, databases, lag_ms, locks, leaving, volume, "
                           "application, is_cache_full");
    }
  }
  if (error) return fail(std::move(*error));
  if (std::ranges::find(kMountModes, report.mode) == kMountModes.end())
    return malformed(root.at("mode"), "must be shared, read_only, exclusive or standby.");
  return report;
}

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
  co_return HttpResponse{.body = to_text({{"is_leader", leads}})};
}

}  // namespace quorate
