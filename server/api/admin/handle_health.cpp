// GET /healthz and GET /readyz
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/cluster_services.hpp"
#include "server/health/health.hpp"
#include "server/http/async_waiting.hpp"
#include "server/settings/settings_service.hpp"

namespace quorate {

HandlerResult get_healthz(const HttpRequest&) {
  co_return HttpResponse{.body = R"({"status":"ok"})"};
}

HandlerResult get_readyz(const ClusterServices& services, const HttpRequest&) {
  const JudgedProcess judged = services.judged();
  const Verdict verdict = co_await judge_reads(judged);
  if (!verdict.is_ok()) {
    const ErrorCode code = verdict.reason == HealthReason::stopping ? ErrorCode::shutting_down
                           : verdict.reason == HealthReason::no_leader
                               ? ErrorCode::no_leader
                               : ErrorCode::node_unavailable;
    co_return fail(code, verdict.detail);
  }
  // A node that has just caught up may have learned settings with that.
  constexpr std::chrono::milliseconds kSettingsPatience{500};
  const auto are_in_effect = [&services] { return services.settings.are_in_effect(); };
  co_await async_poll_until(SteadyTime::clock::now() + kSettingsPatience, kSettingsPatience / 100,
                            are_in_effect);
  co_return HttpResponse{.body = R"({"status":"ready"})"};
}

}  // namespace quorate
