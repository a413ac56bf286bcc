#include "server/mounts/report_decoding.hpp"

#include <algorithm>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/mount_list.hpp"
#include "server/json/request_fields.hpp"
#include "server/mounts/mount_requests.hpp"

namespace quorate {
namespace {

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
  ApplicationReport application;
  const Result<void> decoded =
      decode_fields(place, value,
                    {{"state", application.state, expect_application_state},
                     {"exit_code", application.exit_code, expect_integer, 0, UINT8_MAX},
                     {"failures", application.failures, expect_integer, 0, UINT32_MAX}});
  if (!decoded) return fail(decoded);
  return application;
}

Result<ApplicationExit> expect_exit(const JsonPointer& place, JsonValue& value) {
  constexpr std::int64_t kEndOfYear9999Ms = 253'402'300'799'999;
  ApplicationExit exit;
  const Result<void> decoded =
      decode_fields(place, value,
                    {{"at_ms", exit.at_ms, expect_integer, 0, kEndOfYear9999Ms},
                     {"exit_code", exit.exit_code, expect_integer, 0, UINT8_MAX},
                     {"cause", exit.cause, expect_label, ApplicationExit::kMaxCauseBytes}});
  if (!decoded) return fail(decoded);
  return exit;
}

template <typename Item, Result<Item> (*ExpectItem)(const JsonPointer&, JsonValue&)>
Result<std::vector<Item>> expect_reported(const JsonPointer& place, JsonValue& value,
                                          std::size_t most) {
  JsonValue::Array* const given = value.as<JsonValue::Array>();
  if (given == nullptr) return wrong_type(place, value, "an array");
  if (given->size() > most) return too_large(place, "has too many items", most);
  std::vector<Item> items;
  for (JsonValue& each : *given) {
    Result<Item> item = ExpectItem(place.at(items.size()), each);
    if (!item) return fail(item);
    items.push_back(std::move(*item));
  }
  return items;
}

Result<ServiceReport> expect_service(const JsonPointer& place, JsonValue& value) {
  ServiceReport service;
  const Result<void> decoded =
      decode_fields(place, value,
                    {{"name", service.name, expect_label, ProjectReport::kMaxNameBytes},
                     {"state", service.state, expect_label, ProjectReport::kMaxStateBytes}});
  if (!decoded) return fail(decoded);
  return service;
}

Result<ProjectReport> expect_project(const JsonPointer& place, JsonValue& value) {
  ProjectReport project;
  const Result<void> decoded = decode_fields(
      place, value,
      {{"name", project.name, expect_label, ProjectReport::kMaxNameBytes},
       {"path", project.path, expect_label, ProjectReport::kMaxNameBytes},
       {"state", project.state, expect_label, ProjectReport::kMaxStateBytes},
       {"failures", project.failures, expect_integer, 0, UINT32_MAX},
       {"problem", project.problem, expect_label, ProjectReport::kMaxProblemBytes},
       {"sync", project.sync, expect_label, ProjectReport::kMaxStateBytes},
       {"sync_reason", project.sync_reason, expect_label, ProjectReport::kMaxProblemBytes},
       {"services", project.services, expect_reported<ServiceReport, expect_service>,
        ProjectReport::kMostServices}});
  if (!decoded) return fail(decoded);
  return project;
}

}  // namespace

Result<MountReport> decode_mount_report(const HttpRequest& request) {
  // No setting may end a lease.
  const JsonLimits limits{.depth = 6, .values = 2'500};
  const Result<MountId> id = parse_mount_id(request.path_arguments.front(), "The id of a mount");
  if (!id) return fail(id);
  MountReport report{.id = *id, .user = request.context.user};
  const Result<void> decoded =
      decode_body(request.body, limits,
                  {{"host", report.host, expect_label, kMaxLabelBytes},
                   {"directory", report.directory, expect_label, kMaxLabelBytes},
                   {"mode", report.mode, expect_string},
                   {"databases", report.databases, expect_integer, 0, UINT32_MAX},
                   {"lag_ms", report.lag_ms, expect_integer, 0, UINT32_MAX},
                   {"locks", report.locks, expect_locks},
                   {"leaving", report.is_leaving, expect_boolean},
                   {"volume", report.volume, expect_volume_id},
                   {"application", report.application, expect_application},
                   {"is_cache_full", report.is_cache_full, expect_boolean},
                   {"address", report.address, expect_label, kMaxLabelBytes},
                   {"problem", report.problem, expect_label, kMaxProblemBytes},
                   {"exits", report.exits, expect_reported<ApplicationExit, expect_exit>,
                    ApplicationExit::kMostKept},
                   {"projects", report.projects, expect_reported<ProjectReport, expect_project>,
                    ProjectReport::kMostListed}});
  if (!decoded) return fail(decoded);
  const JsonPointer root;
  if (std::ranges::find(kMountModes, report.mode) == kMountModes.end())
    return malformed(root.at("mode"), "must be shared, read_only, exclusive or standby.");
  return report;
}

}  // namespace quorate
