#include "server/mounts/report_decoding.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/mount_list.hpp"
#include "server/json/request_fields.hpp"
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

Result<ApplicationExit> expect_exit(const JsonPointer& place, JsonValue& value) {
  constexpr std::int64_t kEndOfYear9999Ms = 253'402'300'799'999;
  const Result<JsonValue::Object*> object = expect_object(place, value);
  if (!object) return fail(object);
  ApplicationExit exit;
  std::int64_t exit_code = 0;
  std::optional<Error> error;
  for (auto& [name, field] : **object) {
    if (name == "at_ms") {
      store(expect_integer(place.at(name), field, 0, kEndOfYear9999Ms), exit.at_ms, error);
    } else if (name == "exit_code") {
      store(expect_integer(place.at(name), field, 0, UINT8_MAX), exit_code, error);
    } else if (name == "cause") {
      store(expect_label(place.at(name), field, ApplicationExit::kMaxCauseBytes), exit.cause,
            error);
    } else {
      return unknown_field(place, name, "at_ms, exit_code, cause");
    }
  }
  if (error) return fail(std::move(*error));
  exit.exit_code = static_cast<std::uint8_t>(exit_code);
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
    } else if (name == "address") {
      store(expect_label(place, value), report.address, error);
    } else if (name == "problem") {
      store(expect_label(place, value, kMaxProblemBytes), report.problem, error);
    } else if (name == "exits") {
      store(expect_exits(place, value), report.exits, error);
    } else {
      return unknown_field(root, name,
                           "host, directory, mode, databases, lag_ms, locks, leaving, volume, "
                           "application, is_cache_full, address, problem, exits");
    }
  }
  if (error) return fail(std::move(*error));
  if (std::ranges::find(kMountModes, report.mode) == kMountModes.end())
    return malformed(root.at("mode"), "must be shared, read_only, exclusive or standby.");
  return report;
}

}  // namespace quorate
