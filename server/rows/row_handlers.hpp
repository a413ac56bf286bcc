// The handlers for tables and rows.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

// handle_tables.cpp
HandlerResult get_tables(const Services& services, const HttpRequest& request);
HandlerResult get_table(const Services& services, const HttpRequest& request);

// handle_rows.cpp
HandlerResult get_rows(const Services& services, const HttpRequest& request);
HandlerResult get_row(const Services& services, const HttpRequest& request);
HandlerResult post_row(const Services& services, const HttpRequest& request);
HandlerResult post_row_batch(const Services& services, const HttpRequest& request);

// handle_row_changes.cpp
HandlerResult get_row_versions(const Services& services, const HttpRequest& request);
HandlerResult put_row(const Services& services, const HttpRequest& request);
HandlerResult patch_row(const Services& services, const HttpRequest& request);
HandlerResult delete_row(const Services& services, const HttpRequest& request);

}  // namespace quorate
