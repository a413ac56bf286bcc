// GET /v1/databases; GET, PUT, PATCH and DELETE /v1/databases/{name}
#include <algorithm>
#include <limits>

#include "base/json/json_tree.hpp"
#include "base/util/whole_number.hpp"
#include "core/volumes/volume_limit.hpp"
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/admin/database_arguments.hpp"
#include "server/api/admin/database_creation.hpp"
#include "server/api/admin/database_viewer.hpp"
#include "server/api/admin/grant_cleanup.hpp"
#include "server/api/handler_tools.hpp"
#include "server/backup/format/backup_catalog.hpp"
#include "server/http/problem.hpp"
#include "server/json/request_fields.hpp"
#include "server/settings/volume_options.hpp"

namespace quorate {
namespace {

constexpr std::uint64_t kDefaultDatabasesInPage = 100;
constexpr std::int64_t kLargestSizeLimit = std::numeric_limits<std::int64_t>::max();

JsonTree database_json(const DatabaseInfo& info, bool with_disk = false) {
  JsonTree json{
      {"name", info.name},
      {"id", database_id_text(info.id)},
      {"bytes", info.bytes},
      {"max_bytes", info.max_bytes == 0 ? JsonTree() : JsonTree(info.max_bytes)},
      {"created_at", info.created_ms == 0 ? JsonTree() : JsonTree(time_text(info.created_ms))}};
  if (info.is_volume) json["is_volume"] = true;
  // A store need not measure its files.
  if (with_disk) json["disk_bytes"] = std::max(info.disk_bytes, info.bytes);
  return json;
}

Result<bool> asks_for_disk(const HttpRequest& request) {
  const std::string* const text = request.find_query("disk");
  if (text == nullptr || *text == "false") return false;
  if (*text == "true") return true;
  return fail(ErrorCode::malformed_request, "The query parameter disk must be true or false.");
}

// Returns `absent` if the request has no such query parameter.
Result<std::uint64_t> positive_parameter(const HttpRequest& request, const std::string& name,
                                         std::uint64_t most, std::uint64_t absent) {
  const std::string* const text = request.find_query(name);
  if (text == nullptr) return absent;
  const std::uint64_t number = whole_number<std::uint64_t>(*text).value_or(0);
  if (number != 0 && number <= most) return number;
  return fail(
      ErrorCode::malformed_request,
      "The query parameter " + name + " must be a number from 1 to " + std::to_string(most) + ".");
}

// Returns 0 for null.
Result<std::int64_t> expect_size_limit(const JsonPointer& place, JsonValue& value) {
  if (value.as<JsonValue::Null>() != nullptr) return 0;
  return expect_integer(place, value, 1, kLargestSizeLimit);
}

Result<std::string> expect_source(const JsonPointer& place, JsonValue& value) {
  Result<std::string> name = expect_string(place, value);
  if (!name || check_database_name(*name)) return name;
  return malformed(place, "must be the name of a database.");
}

Result<NewDatabase> decode_new_database(const ClusterServices& services,
                                        const HttpRequest& request) {
  Result<std::string> name = database_in_path(services, request, {"max_bytes"});
  if (!name) return fail(name);
  const auto max_bytes = positive_parameter(request, "max_bytes", kLargestSizeLimit, 0);
  if (!max_bytes) return fail(max_bytes);
  NewDatabase wanted{.name = std::move(*name), .max_bytes = *max_bytes};
  if (request.upload != nullptr || request.body.empty()) return wanted;
  const auto expect_only_limit = [&](const JsonPointer& place, JsonValue& value) {
    return *max_bytes == 0 ? expect_size_limit(place, value)
                           : malformed(place, "is also in the URL.");
  };
  const Result<void> decoded = decode_body(request.body, services.limits.json,
                                           {{"from", wanted.from, expect_source},
                                            {"at", wanted.at, expect_point_in_time},
                                            {"max_bytes", wanted.max_bytes, expect_only_limit}});
  if (!decoded) return fail(decoded);
  const JsonPointer root;
  if (wanted.at && wanted.from.empty()) return malformed(root.at("at"), "requires \"from\".");
  return wanted;
}

Result<CatalogChange> decode_database_patch(const JsonLimits& limits, const HttpRequest& request) {
  CatalogChange change{.kind = CatalogChange::Kind::update};
  const Result<void> decoded =
      decode_body(request.body, limits, {{"max_bytes", change.max_bytes, expect_size_limit}});
  if (!decoded) return fail(decoded);
  return change;
}

}  // namespace

HandlerResult get_databases(const ClusterServices& services, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"limit", "after", "disk"}); !known)
    co_return fail(known);
  const Result<std::uint64_t> limit =
      positive_parameter(request, "limit", kMaxDatabasesInPage, kDefaultDatabasesInPage);
  if (!limit) co_return fail(limit);
  const Result<bool> with_disk = asks_for_disk(request);
  if (!with_disk) co_return fail(with_disk);
  const std::string* const given = request.find_query("after");
  const std::string after = given == nullptr ? "" : *given;
  const Result<DatabaseViewer> viewer = co_await DatabaseViewer::of(services, request);
  if (!viewer) co_return fail(viewer);
  auto others = co_await viewer->others(services);
  if (!others) co_return fail(others);
  DatabaseFilter filter{
      .after = after, .limit = static_cast<std::uint32_t>(*limit), .ids = std::move(*others)};
  Result<DatabasePage> page = co_await read_catalog(services, request, std::move(filter));
  if (!page) co_return fail(page);
  std::vector<DatabaseInfo>& all = page->databases;
  if (viewer->sees_main() && after < kMainName) {
    const DatabaseInfo main = main_of(*page);
    all.insert(std::ranges::upper_bound(all, main.name, {}, &DatabaseInfo::name), main);
  }
  const bool has_more = page->has_more || all.size() > *limit;
  if (all.size() > *limit) all.pop_back();
  JsonTree body{{"databases", JsonTree::array()},
                {"next", has_more ? JsonTree(all.back().name) : JsonTree()}};
  for (const DatabaseInfo& info : all) body["databases"].push_back(database_json(info, *with_disk));
  co_return HttpResponse{.body = to_text(body)};
}

HandlerResult get_database(const ClusterServices& services, const HttpRequest& request) {
  const Result<std::string> name = database_in_path(services, request, {"disk"});
  if (!name) co_return fail(name);
  const Result<bool> with_disk = asks_for_disk(request);
  if (!with_disk) co_return fail(with_disk);
  const Result<DatabaseViewer> viewer = co_await DatabaseViewer::of(services, request);
  if (!viewer) co_return fail(viewer);
  const Result<DatabaseInfo> info = co_await find_in_catalog(services, request, *name);
  if (!info) co_return fail(info);
  if (!viewer->sees(*info)) co_return fail(unknown_database(*name));
  co_return HttpResponse{.body = to_text(database_json(*info, *with_disk))};
}

HandlerResult put_database(const ClusterServices& services, const HttpRequest& request) {
  Result<NewDatabase> wanted = decode_new_database(services, request);
  if (!wanted) co_return fail(wanted);
  const Result<DatabaseInfo> info = co_await create_database(services, request, std::move(*wanted));
  if (!info) co_return fail(info);
  co_return HttpResponse{.status = 201,
                         .headers = {{"Location", "/v1/databases/" + info->name}},
                         .index = info->created_index,
                         .body = to_text(database_json(*info))};
}

HandlerResult patch_database(const ClusterServices& services, const HttpRequest& request) {
  const Result<std::string> name = database_in_path(services, request);
  if (!name) co_return fail(name);
  Result<CatalogChange> change = decode_database_patch(services.limits.json, request);
  if (!change) co_return fail(change);
  Result<DatabaseInfo> info = co_await find_in_catalog(services, request, *name);
  if (!info) co_return fail(info);
  if (change->max_bytes && *change->max_bytes != info->max_bytes) {
    if (auto safe = volume::check_new_limit(*info, *change->max_bytes); !safe) co_return fail(safe);
    change->id = info->id;
    const Result<DatabaseInfo> changed =
        co_await change_catalog(services, request, std::move(*change));
    if (!changed) co_return fail(changed);
    info->max_bytes = changed->max_bytes;
  }
  co_return HttpResponse{.body = to_text(database_json(*info))};
}

HandlerResult delete_database(const ClusterServices& services, const HttpRequest& request) {
  const Result<std::string> name = database_in_path(services, request);
  if (!name) co_return fail(name);
  const Result<DatabaseInfo> info = co_await find_in_catalog(services, request, *name);
  if (!info) co_return fail(info);
  CatalogChange drop{.kind = CatalogChange::Kind::drop, .id = info->id};
  const Result<DatabaseInfo> dropped = co_await change_catalog(services, request, std::move(drop));
  if (!dropped) co_return fail(dropped);
  services.databases.note_deleted(info->id);
  co_await remove_grants_of_deleted(services, request, info->id);
  if (!known_volume_options(services.process.cluster, *name).is_null()) {
    SettingsChange removal{{key_of_volume_options(*name), std::nullopt}};
    // If they stay, the first host of a new volume with that name replaces them.
    std::ignore =
        co_await await_call(services.process.cluster, &Cluster::change_settings, std::move(removal),
                            default_options(services.limits.core, request));
  }
  co_return HttpResponse{.status = 204};
}

}  // namespace quorate
