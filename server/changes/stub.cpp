#include "server/changes/change_handlers.hpp"
namespace quorate {
HandlerResult get_changes(const Services&, const HttpRequest&) {
  co_return fail(ErrorCode::internal, "Not built yet.");
}
HandlerResult get_live(const Services&, const HttpRequest&) {
  co_return fail(ErrorCode::internal, "Not built yet.");
}
HandlerResult post_live(const Services&, const HttpRequest&) {
  co_return fail(ErrorCode::internal, "Not built yet.");
}
std::shared_ptr<ChangeHub> start_change_hub(const Services&) {
  return nullptr;
}
void stop_change_hub(const Services&) {}
}  // namespace quorate
