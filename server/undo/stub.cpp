#include "server/undo/undo_handlers.hpp"
namespace quorate {
HandlerResult post_undo(const Services&, const HttpRequest&) {
  co_return fail(ErrorCode::internal, "Not built yet.");
}

}  // namespace quorate
