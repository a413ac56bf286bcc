// The handlers for queries.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

// For POST and GET.
HandlerResult answer_query(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
