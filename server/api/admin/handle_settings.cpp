// GET /v1/settings, and GET, PUT and DELETE /v1/settings/{name}
#include "config/setting_checks.hpp"
#include "config/setting_scopes.hpp"
#include "server/api/admin/account_changes.hpp"
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/cluster_services.hpp"
#include "server/api/handler_tools.hpp"
#include "server/http/await_result.hpp"
#include "server/http/request_target.hpp"
#include "server/json/request_fields.hpp"
#include "server/settings/settings_json.hpp"
#include "server/settings/settings_service.hpp"

namespace quorate {
namespace {

Result<SettingRequest> setting_in_path(const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {}); !known) return fail(known);
  constexpr std::size_t kMaxNameBytes = 100;
  const std::string name = percent_decoded(request.path_arguments.front()).substr(0, kMaxNameBytes);
  if (const Setting* const setting = find_setting(name))
    return SettingRequest{.setting = setting, .context = request.context};
  return fail(ErrorCode::not_found,
              "There is no setting " + name + "." + suggest(name, serve_settings()));
}

Result<std::string> expect_setting_value(const JsonPointer& place, JsonValue& value) {
  if (const auto* const number = value.as<std::int64_t>()) return std::to_string(*number);
  auto* const items = value.as<JsonValue::Array>();
  if (items == nullptr) return expect_string(place, value);
  std::string lines;
  for (JsonValue& item : *items) {
    const auto* const text = item.as<std::string>();
    if (text == nullptr || text->empty())
      return malformed(place, "must hold only strings that are not empty.");
    lines.append(lines.empty() ? "" : "\n").append(*text);
  }
  return lines;
}

Result<SettingRequest> decode_setting(const HttpRequest& request) {
  Result<SettingRequest> wanted = setting_in_path(request);
  if (!wanted) return wanted;
  const Result<void> decoded = decode_body(request.body, {},
                                           {{"value", wanted->value, expect_setting_value},
                                            {"content", wanted->content, expect_string}});
  if (!decoded) return fail(decoded);
  if (!wanted->value) return malformed({}, "needs the field \"value\".");
  return wanted;
}

// Without a leader, it has what this process knows, which helps to find out why.
boost::asio::awaitable<SettingsOverview> latest_settings(const ClusterServices& services) {
  constexpr std::chrono::seconds kLeaderTime{2};
  Cluster& cluster = services.process.cluster;
  auto ask = [&cluster](Cluster::Callback<SharedAccounts> done) {
    cluster.latest_accounts(std::move(done));
  };
  [[maybe_unused]] const Result<SharedAccounts> latest =
      co_await await_result<SharedAccounts>(deadline_after(kLeaderTime), ask);
  const ClusterStatus status = cluster.known_status();
  SettingsOverview overview = services.settings.overview(status);
  overview.values["mode"] = to_string(status.mode);
  co_return overview;
}

// The log carries the mode by itself, not among the settings.
boost::asio::awaitable<Result<SettingsService::Warnings>> switch_mode(
    const ClusterServices& services, const SettingRequest& wanted) {
  ServeConfig chosen;
  if (auto valid = apply_stored(*wanted.setting, wanted.value.value_or("quorum"), chosen); !valid)
    co_return fail(ErrorCode::malformed_request, std::move(valid.error()));
  const Result<std::uint64_t> index =
      co_await await_call(services.process.cluster, &Cluster::set_mode, chosen.cluster.mode,
                          {.deadline = deadline_after(services.limits.core.default_timeout),
                           .context = wanted.context});
  if (!index) co_return fail(index);
  SettingsService::Warnings warnings;
  for (const auto& [node, report] :
       services.settings.overview(services.process.cluster.known_status()).reports) {
    const auto own = report.own.find("mode");
    if (own != report.own.end() && own->second.value != to_string(chosen.cluster.mode))
      warnings.push_back("Remove the mode from " + own->second.source + " of node " + node +
                         ", or it will not start again.");
  }
  co_return warnings;
}

HandlerResult change_setting(const ClusterServices& services, Result<SettingRequest> wanted) {
  using Warnings = SettingsService::Warnings;
  if (!wanted) co_return fail(wanted);
  auto start = [&](Cluster::Callback<Warnings> done) {
    services.settings.change(*wanted, std::move(done));
  };
  const Deadline deadline = deadline_after(SettingsService::kChangeTime);
  Result<Warnings> warnings;
  if (wanted->setting->name == "mode")
    warnings = co_await switch_mode(services, *wanted);
  else
    warnings = co_await await_result<Warnings>(deadline, start);
  if (!warnings)
    co_return fail(Deadline::clock::now() < deadline ? warnings.error() : no_response(true));
  const SettingsOverview overview = co_await latest_settings(services);
  JsonTree json = to_json(*wanted->setting, overview);
  // The audit log must have this request's value, even if another has followed.
  if (!accepts_secret(wanted->setting->name) && !is_secret_url(wanted->setting->name))
    json["value"] = wanted->value ? JsonTree(*wanted->value) : JsonTree();
  json["warnings"] = *warnings;
  co_return HttpResponse{.body = to_text(json)};
}

}  // namespace

HandlerResult get_settings(const ClusterServices& services, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {}); !known) co_return fail(known);
  const SettingsOverview overview = co_await latest_settings(services);
  JsonTree json;
  for (const Setting& setting : serve_settings())
    json["settings"].push_back(to_json(setting, overview));
  co_return HttpResponse{.body = to_text(json)};
}

HandlerResult get_setting(const ClusterServices& services, const HttpRequest& request) {
  const Result<SettingRequest> named = setting_in_path(request);
  if (!named) co_return fail(named);
  const SettingsOverview overview = co_await latest_settings(services);
  co_return HttpResponse{.body = to_text(to_json(*named->setting, overview))};
}

HandlerResult put_setting(const ClusterServices& services, const HttpRequest& request) {
  return change_setting(services, decode_setting(request));
}

HandlerResult delete_setting(const ClusterServices& services, const HttpRequest& request) {
  return change_setting(services, setting_in_path(request));
}

}  // namespace quorate
