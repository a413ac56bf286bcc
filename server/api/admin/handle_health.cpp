// GET /healthz and GET /readyz
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/cluster_services.hpp"
#include "server/health/health.hpp"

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
  co_return HttpResponse{.body = R"({"status":"ready"})"};
}

}  // namespace quorate
