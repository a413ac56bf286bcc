#include "server/api/admin/cluster_report.hpp"

#include "server/api/admin/cluster_json.hpp"
#include "server/health/backup_verdict.hpp"
#include "server/settings/settings_json.hpp"
#include "server/settings/settings_service.hpp"

namespace quorate {

boost::asio::awaitable<JsonTree> report_on_cluster(const ClusterServices& services,
                                                   RequestContext context, bool is_for_tenant) {
  const JudgedProcess judged = services.judged();
  Health health = co_await judge_health(judged, std::move(context));
  const SettingsStatus settings = services.settings.status(health.cluster);
  co_await judge_backup_settings(judged, settings, health);
  if (is_for_tenant) health = health_for_tenant(std::move(health));
  JsonTree json = to_json(health);
  json["settings"] = to_json(is_for_tenant ? SettingsStatus{} : settings);
  co_return json;
}

}  // namespace quorate
