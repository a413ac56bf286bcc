#include "server/webhooks/webhook_handlers.hpp"
namespace quorate {
HandlerResult get_webhooks(const Services&, const HttpRequest&) {
  co_return fail(ErrorCode::internal, "Not built yet.");
}
HandlerResult get_webhook(const Services&, const HttpRequest&) {
  co_return fail(ErrorCode::internal, "Not built yet.");
}
HandlerResult put_webhook(const Services&, const HttpRequest&) {
  co_return fail(ErrorCode::internal, "Not built yet.");
}
HandlerResult delete_webhook(const Services&, const HttpRequest&) {
  co_return fail(ErrorCode::internal, "Not built yet.");
}
std::shared_ptr<WebhookSender> start_webhooks(const Services&) {
  return nullptr;
}
void stop_webhooks(const Services&) {}
}  // namespace quorate
