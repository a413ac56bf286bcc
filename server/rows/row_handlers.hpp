// The handlers for tables and rows.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

// handle_tables.cpp
HandlerResult get_tables(const ServedDatabase& served, const HttpRequest& request);
HandlerResult get_table(const ServedDatabase& served, const HttpRequest& request);

// handle_rows.cpp
HandlerResult get_rows(const ServedDatabase& served, const HttpRequest& request);
HandlerResult get_row(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_row(const ServedDatabase& served, const HttpRequest& request);
HandlerResult post_row_batch(const ServedDatabase& served, const HttpRequest& request);

// handle_row_changes.cpp
HandlerResult put_row(const ServedDatabase& served, const HttpRequest& request);
HandlerResult patch_row(const ServedDatabase& served, const HttpRequest& request);
HandlerResult delete_row(const ServedDatabase& served, const HttpRequest& request);

}  // namespace quorate
