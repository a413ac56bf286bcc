#include "server/shape/shape_handlers.hpp"
namespace quorate {
HandlerResult get_shape(const Services&, const HttpRequest&) {
  co_return fail(ErrorCode::internal, "Not built yet.");
}

}  // namespace quorate
