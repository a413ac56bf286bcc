// GET /healthz and GET /readyz
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/services.hpp"

namespace quorate {

HandlerResult get_healthz(const Services&, const HttpRequest&) {
  co_return HttpResponse{.body = R"({"status":"ok"})"};
}

HandlerResult get_readyz(const Services& services, const HttpRequest&) {
  if (services.stopping) co_return fail(ErrorCode::shutting_down, "This server is shutting down.");
  if (Result<void> ready = services.database.check_ready(); !ready) {
    // Writes wait for an upgrade, which will end.
    if (ready.error().code == ErrorCode::not_supported)
      ready.error().code = ErrorCode::node_unavailable;
    co_return fail(ready);
  }
  co_return HttpResponse{.body = R"({"status":"ready"})"};
}

}  // namespace quorate
