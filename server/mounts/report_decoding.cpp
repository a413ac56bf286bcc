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

Result<std::vector<ApplicationExit>> expect_exits(const JsonPointer& place, JsonValue& value) {
  JsonValue::Array* const items = value.as<JsonValue::Array>();
  if (items == nullptr) return wrong_type(place, value, "an array");
  if (items->size() > ApplicationExit::kMostKept)
    return too_large(place, "has too many items", ApplicationExit::kMostKept);
  std::vector<ApplicationExit> exits;
  for (JsonValue& item : *items) {
    Result<ApplicationExit> exit = expect_exit(place.at(exits.size()), item);
    if (!exit) return fail(exit);
    exits.push_back(std::move(*exit));
  }
  return exits;
}

}  // namespace

Result<MountReport> decode_mount_report(const HttpRequest& request) {
  // No setting may end a lease.
  const JsonLimits limits{.depth = 4, .values = 1'000};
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
                   {"exits", report.exits, expect_exits}});
  if (!decoded) return fail(decoded);
  const JsonPointer root;
  if (std::ranges::find(kMountModes, report.mode) == kMountModes.end())
    return malformed(root.at("mode"), "must be shared, read_only, exclusive or standby.");
  return report;
}

}  // namespace quorate
