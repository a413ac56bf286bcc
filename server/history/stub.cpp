#include "server/history/history_handlers.hpp"
namespace quorate {
HandlerResult get_timeline(const Services&, const HttpRequest&) {
  co_return fail(ErrorCode::internal, "Not built yet.");
}
HandlerResult get_row_versions(const Services&, const HttpRequest&) {
  co_return fail(ErrorCode::internal, "Not built yet.");
}
}  // namespace quorate
